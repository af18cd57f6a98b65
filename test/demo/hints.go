package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Users paste these commands into their own shell, which has neither the KUBECONFIG nor the PATH that make has given the demo.

// kubectlHint is a kubectl command for the demo's Kubernetes.
func kubectlHint(format string, args ...any) string {
	kubectl := shellWord(filepath.Join(os.Getenv("FETCHED_KUBECTL_DIR"), "kubectl"))
	// With CONTEXT, make passes a kubeconfig that it deletes afterwards.
	if name := os.Getenv("CONTEXT"); name != "" {
		kubectl += " --context=" + shellWord(name)
	} else if path := os.Getenv("KUBECONFIG"); path != "" {
		kubectl = "KUBECONFIG=" + shellWord(path) + " " + kubectl
	}
	return kubectl + " " + fmt.Sprintf(format, args...)
}

// makeHint is a make command for this demo, among several.
func makeHint(target string) string {
	return strings.TrimSpace("make " + target + " " + os.Getenv("DEMO_ARGUMENTS"))
}

// shellSetup lists the commands after which a plain kubectl reaches the demo's Kubernetes.
func shellSetup() (commands []string) {
	if dir := os.Getenv("FETCHED_KUBECTL_DIR"); dir != "" {
		commands = append(commands, `export PATH="$PATH":`+shellWord(dir))
	}
	if name := os.Getenv("CONTEXT"); name != "" {
		return append(commands, "kubectl config use-context "+shellWord(name))
	}
	if path := os.Getenv("KUBECONFIG"); path != "" {
		return append(commands, "export KUBECONFIG="+shellWord(path))
	}
	return commands
}

// nextSteps puts no comment behind a command, because an interactive zsh would pass it on as arguments.
func nextSteps() string {
	var text strings.Builder
	suggest := func(purpose string, commands ...string) {
		if len(commands) > 0 {
			fmt.Fprintf(&text, "%s:\n  %s\n", purpose, strings.Join(commands, "\n  "))
		}
	}
	const kubectl = "kubectl -n " + namespace
	suggest("To try more, first run", shellSetup()...)
	suggest("Delete a broker's Pod, which is back in seconds", kubectl+" delete pod "+clusterName+"-101")
	suggest("Change a property, or add a volume or a broker", "kubectl explain kafkacluster.spec.nodeGroups", kubectl+" edit kc "+clusterName)
	suggest("Follow pending changes in status.blockedBy, and partition reassignments", kubectl+" get kc "+clusterName+" -o yaml", kubectl+" get cco -w")
	suggest("Read a broker's server.properties, with the source of each line", kubectl+" get configmap "+clusterName+"-101 -o yaml")
	suggest("Check the cluster and send records again", makeHint("demo"))
	suggest("Remove everything", makeHint("demo-down"))
	return text.String()
}

var plainWord = regexp.MustCompile(`^[\w./:@-]+$`)

func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
