package kafkaimage

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"koperator.dev/koperator/test/cluster/internal/image"
	"koperator.dev/koperator/test/cluster/internal/progress"
	"koperator.dev/koperator/test/cluster/internal/sudo"
)

const (
	// classLists is where programs write what classes they load, %p being the process.
	classLists = "/tmp/loaded-%p.lst"
	// classList is all of it together.
	classList = "/tmp/all.lst"
	// newArchive is the archive before it is in the image.
	newArchive = "/tmp/kafka.jsa"
)

// ArchiveCommand is the command of this program that calls WriteArchive.
const ArchiveCommand = "archive-classes"

// WriteArchive writes the archive of classes for the image of these layers: those that the server and the tools load
// while they do what test clusters do. Loading them from the archive halves the processor time of a start.
//
// It is one static archive: it serves the server and the tools under any garbage collector, and makes Java's own
// archive superfluous. That the training works shows that the image does, too.
func WriteArchive(ctx context.Context, version, file string, layers []string, reporter *progress.Reporter) error {
	if sudo.Needed() {
		return sudo.Run(ctx, append([]string{ArchiveCommand, version, file}, layers...)...)
	}
	// The user must be able to read the archive.
	defer syscall.Umask(syscall.Umask(0o022))
	// Outside the cache, because the user could not remove what a killed build leaves.
	work, err := os.MkdirTemp("", "koperator-kafka-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	root := filepath.Join(work, "root")
	if err := unpack(layers, root); err != nil {
		return err
	}
	return inSandbox(root, appUser, func(s *sandbox) error {
		err := step(reporter, "training: creating, using and stopping a small cluster", usualTrain, func() error { return s.train(ctx, version) })
		if err != nil {
			return fmt.Errorf("training: %w", err)
		}
		return step(reporter, "writing the archive of classes", usualArchive, func() error { return s.dump(ctx, file) })
	})
}

// train runs a cluster and leaves lists of the classes that each program loaded.
func (s *sandbox) train(ctx context.Context, version string) error {
	k, err := newServer(ctx, s, slices.Concat(podFlags, []string{"KAFKA_OPTS=-XX:DumpLoadedClassList=" + classLists}))
	if err != nil {
		return err
	}
	k.oldConsole = isBefore(version, "4.2.0")
	if err := k.start(ctx); err != nil {
		return err
	}
	return errors.Join(k.exercise(ctx), k.stop(ctx))
}

// exercise does what people and tests do in a Pod, with and without TLS.
func (k *server) exercise(ctx context.Context) error {
	if err := k.roundTrip(ctx, "training"); err != nil {
		return err
	}
	for _, call := range [][]string{
		{"kafka-configs.sh", "--bootstrap-server", plainAddress, "--describe", "--entity-type", "brokers", "--entity-name", "1"},
		{"kafka-metadata-quorum.sh", "--bootstrap-server", plainAddress, "describe", "--status"},
	} {
		if _, err := k.tool(ctx, "", call[0], call[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// dump makes Java load all classes of the lists and write them to an archive.
func (s *sandbox) dump(ctx context.Context, file string) error {
	lists, err := filepath.Glob(s.path(strings.ReplaceAll(classLists, "%p", "*")))
	if err != nil {
		return err
	}
	merged, err := mergeLists(lists)
	if err != nil {
		return err
	}
	if err := s.writeFile(classList, merged); err != nil {
		return err
	}
	// G1, because only it writes objects to the archive, which every collector can use. The class has to be named but is
	// not run.
	env := []string{
		"KAFKA_HEAP_OPTS=-Xmx512m",
		"KAFKA_JMX_OPTS= ", // brokers run without the agent, whose module would be part of the archive
		"KAFKA_JVM_PERFORMANCE_OPTS=-XX:+UseG1GC",
		"KAFKA_OPTS=-Xshare:dump -XX:SharedClassListFile=" + classList + " -XX:SharedArchiveFile=" + newArchive,
	}
	if _, err := s.run(ctx, env, nil, kafkaHome+"/bin/kafka-run-class.sh", "kafka.Kafka"); err != nil {
		return err
	}
	if err := s.checkArchive(ctx); err != nil {
		return err
	}
	return image.CopyFile(file, s.path(newArchive))
}

// checkArchive starts a tool that fails if it cannot use the archive.
func (s *sandbox) checkArchive(ctx context.Context) error {
	env := slices.Concat(podFlags, []string{"KAFKA_OPTS=-Xshare:on -XX:SharedArchiveFile=" + newArchive})
	_, err := s.run(ctx, env, nil, kafkaHome+"/bin/kafka-storage.sh", "random-uuid")
	return err
}

// mergeLists puts the lists of several programs together, each line once.
func mergeLists(lists []string) (string, error) {
	var merged strings.Builder
	seen := map[string]bool{}
	for _, list := range lists {
		if err := mergeList(&merged, seen, list); err != nil {
			return "", err
		}
	}
	return merged.String(), nil
}

func mergeList(merged *strings.Builder, seen map[string]bool, list string) error {
	f, err := os.Open(list)
	if err != nil {
		return err
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		// Each list numbers its classes on its own. Only classes of custom loaders, which have a source, need the numbers.
		line, rest, _ := strings.Cut(lines.Text(), " id: ")
		if !seen[line] && !strings.Contains(rest, " source: ") {
			seen[line] = true
			merged.WriteString(line + "\n")
		}
	}
	return lines.Err()
}
