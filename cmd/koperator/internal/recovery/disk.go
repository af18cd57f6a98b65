package recovery

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka/metadatalog"
)

var (
	//go:embed inspect.sh
	inspectScript string
	//go:embed stage.sh
	stageScript string
	//go:embed install.sh
	installScript string
)

// tailSize is enough for the last batch of almost any log.
const tailSize = 256 << 10

// shell runs a command where a node's volumes are mounted.
type shell func(ctx context.Context, in io.Reader, out io.Writer, command ...string) error

func (run shell) script(ctx context.Context, in io.Reader, out io.Writer, script string, args ...string) error {
	return run(ctx, in, out, append([]string{"sh", "-c", script, "sh"}, args...)...)
}

// disk is what a volume contains. Without a clusterID it is empty.
type disk struct {
	free              int64
	clusterID, nodeID string
	directory         metadatalog.UUID
	// files are the sizes of the metadata log's segments and snapshots.
	files map[string]int64
	// election is the latest epoch that the node has heard of.
	election int32
	replicas []replica
	// activeBytes is the size of the active segments, which Kafka reads after an unclean stop.
	activeBytes int64
}

// replica is a partition directory.
type replica struct {
	name string
	partitionID
	leaderEpoch int32
	// highWatermark is from Kafka's checkpoint, and so a few seconds old.
	highWatermark int64
	// isFuture marks the incomplete copy of a replica that is moving between volumes.
	isFuture bool
}

func parseDisk(text string) (disk, error) {
	d, watermarks := disk{files: map[string]int64{}}, map[string]int64{}
	if !strings.HasSuffix(text, "\nend\n") {
		return d, errors.New("the listing was cut off")
	}
	for line := range strings.Lines(text) {
		switch f := append(strings.Fields(line), "", "", "", ""); f[0] {
		case "free":
			d.free = number(f[1])
		case "cluster.id":
			d.clusterID = f[1]
		case "node.id":
			d.nodeID = f[1]
		case "directory.id":
			d.directory = parseUUID(f[1])
		case "file":
			d.files[path.Base(f[1])] = number(f[2])
		case "election":
			d.election = int32(number(f[1]))
		case "active":
			d.activeBytes += number(f[1])
		case "watermark":
			watermarks[f[1]+"-"+f[2]] = number(f[3])
		case "replica":
			name := path.Base(f[1])
			stem, isFuture := strings.CutSuffix(name, "-future")
			if isFuture {
				stem = strings.TrimSuffix(stem, path.Ext(stem))
			}
			id := partitionID{parseUUID(f[3]), int32(number(stem[strings.LastIndex(stem, "-")+1:]))}
			d.replicas = append(d.replicas, replica{name, id, int32(number(f[2])), watermarks[name], isFuture})
		}
	}
	if !strings.HasSuffix(text, "\nempty\nend\n") && (d.clusterID == "" || d.directory == metadatalog.UUID{}) {
		return d, errors.New("meta.properties is incomplete")
	}
	return d, nil
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64)
	return n
}

func parseUUID(text string) (id metadatalog.UUID) {
	decoded, _ := base64.RawURLEncoding.DecodeString(text)
	copy(id[:], decoded)
	return id
}

// inspect lists a node's volumes, and finds the end of its metadata log. A broker's log is only sampled, because there may be hundreds.
func (n *node) inspect(ctx context.Context) error {
	for _, v := range n.mountable() {
		var listing strings.Builder
		err := n.shell.script(ctx, nil, &listing, inspectScript, cluster.LogDir(v.Name))
		if err == nil {
			v.disk, err = parseDisk(listing.String())
		}
		if err != nil {
			return fmt.Errorf("reading volume %s: %w. %s", v.Name, err, ifPermanentlyLost)
		}
	}
	files := n.metadata().files
	names := slices.Sorted(maps.Keys(files))
	segments := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return path.Ext(name) != ".log" || files[name] == 0 })
	_, n.end = metadatalog.LatestSnapshot(names)
	if len(segments) == 0 {
		return n.readLog(ctx)
	}
	var tail bytes.Buffer
	last := segments[len(segments)-1]
	if err := n.copyFile(ctx, last, min(files[last], tailSize), "tail", &tail); err != nil {
		return err
	}
	end, found := metadatalog.LastBatch(tail.Bytes())
	if end.Compare(n.end) >= 0 {
		n.end = end
	}
	if !found || n.IsController() {
		return n.readLog(ctx)
	}
	return nil
}

// readLog reads the whole log, which turns out shorter than its tail has suggested if it is damaged.
func (n *node) readLog(ctx context.Context) error {
	files := n.metadata().files
	log, err := metadatalog.ReadCopy(slices.Collect(maps.Keys(files)), func(name string, to io.Writer) error {
		return n.copyFile(ctx, name, files[name], "head", to)
	})
	switch {
	case errors.Is(err, metadatalog.ErrDamaged):
		log, n.damage = &metadatalog.Copy{}, err.Error()
	case errors.Is(err, metadatalog.ErrUnreadable):
		return fmt.Errorf("%w. Use a version of this plugin that supports the cluster's Kafka version", err)
	case err != nil:
		return err
	case log.End.Compare(n.end) < 0:
		n.damage = "damaged after this offset"
	}
	n.log, n.end, n.apparentEnd = log, log.End, n.end
	return nil
}

// copyFile copies the head or tail of a file. It checks the size, because a stream that is cut off would look like a shorter log.
func (n *node) copyFile(ctx context.Context, name string, size int64, part string, to io.Writer) error {
	var copied counter
	file := path.Join(cluster.LogDir(n.MetadataVolume), "__cluster_metadata-0", name)
	err := n.shell(ctx, nil, io.MultiWriter(to, &copied), part, "-c", fmt.Sprint(size), file)
	if err == nil && int64(copied) != size {
		return fmt.Errorf("copying %s: received %d of %d bytes", file, copied, size)
	}
	return err
}

type counter int64

func (c *counter) Write(piece []byte) (int, error) {
	*c += counter(len(piece))
	return len(piece), nil
}

// Both directories are next to the log directory, in which Kafka accepts only partitions.
func stagingDir(volume string) string { return cluster.VolumePath(volume) + "/.koperator-recovery" }
func backupName(epoch int32) string   { return fmt.Sprint("before-recovery-", epoch) }

// stage copies the recovered log to a volume, where Kafka does not see it yet.
func (run shell) stage(ctx context.Context, volume string, files map[string][]byte) error {
	if err := run(ctx, nil, io.Discard, "rm", "-rf", stagingDir(volume)); err != nil {
		return err
	}
	for name, content := range files {
		size, sum := fmt.Sprint(len(content)), fmt.Sprintf("%x", sha256.Sum256(content))
		if err := run.script(ctx, bytes.NewReader(content), io.Discard, stageScript, path.Join(stagingDir(volume), name), size, sum); err != nil {
			return err
		}
	}
	return nil
}

func (run shell) install(ctx context.Context, c change, epoch int32) error {
	var staged string
	if c.ReplacesLog {
		staged = stagingDir(c.Volume)
	}
	var strays bytes.Buffer
	for _, name := range c.Strays {
		fmt.Fprintln(&strays, name)
	}
	backup := path.Join(cluster.VolumePath(c.Volume), backupName(epoch))
	return run.script(ctx, &strays, io.Discard, installScript, cluster.LogDir(c.Volume), backup, staged, c.MetaProperties)
}
