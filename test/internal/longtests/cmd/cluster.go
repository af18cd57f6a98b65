package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// sharedCluster is the Kubernetes of consecutive end-to-end tests. The first of them starts it.
type sharedCluster struct {
	out io.Writer
	// isOurs is false for a cluster that was already running, or that the user wants to keep.
	isOurs bool
}

func clusterCommand(verb string) *exec.Cmd {
	words := append(strings.Fields(os.Getenv("SHARED_CLUSTER")), verb)
	return exec.Command(words[0], words[1:]...)
}

func (c *sharedCluster) use() {
	isUsers := os.Getenv("KEEP") != "" || os.Getenv("CONTEXT") != ""
	if c.isOurs || isUsers {
		return
	}
	err := clusterCommand("status").Run()
	c.isOurs = err != nil
}

func (c *sharedCluster) stop() {
	if !c.isOurs {
		return
	}
	c.isOurs = false
	down := clusterCommand("down")
	down.Stdin, down.Stdout, down.Stderr = os.Stdin, c.out, c.out
	if err := down.Run(); err != nil {
		fmt.Fprintf(c.out, "stopping Kubernetes: %v\n", err)
	}
}
