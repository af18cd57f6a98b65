// Package format defines what a backup stores in its destination. docs/backup-format.md describes it for readers without this code.
// A backup of any earlier version must stay readable: add fields, and never change or remove one.
package format

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"
)

// Version is the newest format that this code reads, and the one that it writes.
const Version = 1

// Directories of a destination.
const (
	OwnersDir      = "owners/"
	ObjectsDir     = "data/"
	CheckpointsDir = "checkpoints/"
	CatalogDir     = "catalog/"
)

// ErrDamaged means that stored bytes are not what was written.
var ErrDamaged = errors.New("damaged")

// keyTime has a fixed width, so that keys sort by time.
const keyTime = "20060102T150405.000000000Z"

// Owner is the KafkaBackup that writes to a destination.
type Owner struct {
	ClusterID string `json:"clusterID"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// ClaimTime is the layout of the time in an owner's file.
const ClaimTime = keyTime

// Key is the name of the file that claims a destination.
func (o Owner) Key() string { return OwnersDir + o.Namespace + "_" + o.Name + "_" + o.ClusterID }

// OwnerOf is the inverse of Key.
func OwnerOf(key string) Owner {
	parts := append(strings.SplitN(path.Base(key), "_", 3), "", "")
	return Owner{Namespace: parts[0], Name: parts[1], ClusterID: parts[2]}
}

func (o Owner) String() string {
	return fmt.Sprintf("KafkaBackup %s/%s of cluster ID %s", o.Namespace, o.Name, o.ClusterID)
}

func ObjectKey(at time.Time, worker int) string {
	return fmt.Sprintf("%s-%d.batches", KeyAt(ObjectsDir, at), worker)
}
func CheckpointKey(at time.Time) string { return KeyAt(CheckpointsDir, at) + ".json.gz" }

// CatalogKey takes the start of an hour.
func CatalogKey(hour time.Time) string { return KeyAt(CatalogDir, hour) + ".catalog" }

// RepackedKey names what is left of an object. The number falls with each repack, and an interrupted one writes the same file again.
func RepackedKey(key string, left []Chunk) string {
	return fmt.Sprintf("%s-p%d.batches", StemOf(key), SizeOf(left)+int64(len(left)))
}

// StemOf returns the time and the worker in an object's key, which repacking keeps.
func StemOf(key string) string {
	stem, _, _ := strings.Cut(strings.TrimSuffix(key, ".batches"), "-p")
	return stem
}

// KeyAt sorts just before the keys of that time in a directory.
func KeyAt(dir string, at time.Time) string { return dir + at.UTC().Format(keyTime) }

// TimeOf returns the time in the key of an object, a checkpoint or a catalog, or zero for any other key.
func TimeOf(key string) time.Time {
	name := path.Base(key)
	isOurs := strings.HasSuffix(name, ".batches") || strings.HasSuffix(name, ".json.gz") || strings.HasSuffix(name, ".catalog")
	if !isOurs || len(name) < len(keyTime) {
		return time.Time{}
	}
	at, _ := time.Parse(keyTime, name[:len(keyTime)])
	return at
}

// RoundUp returns a checkpoint's time in whole seconds. A restore to that time chooses the checkpoint.
func RoundUp(at time.Time) time.Time { return at.Add(time.Second - 1).Truncate(time.Second) }

// Stamp formats a checkpoint's time for users.
func Stamp(at time.Time) string { return RoundUp(at).UTC().Format(time.RFC3339) }

// maxDocument limits what a damaged file can make a reader allocate.
const maxDocument = 256 << 20

// Pack returns a document as JSON in gzip, whose CRC-32 protects it.
func Pack(document any) ([]byte, error) {
	var packed bytes.Buffer
	compressor, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	err := errors.Join(json.NewEncoder(compressor).Encode(document), compressor.Close())
	return packed.Bytes(), err
}

// Unpack is the inverse of Pack.
func Unpack(packed []byte, into any) error {
	decompressor, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	text, err := io.ReadAll(io.LimitReader(decompressor, maxDocument))
	if err != nil {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	var header struct {
		Version int `json:"version"`
	}
	// The version comes first, because a newer document may not fit. Our own documents begin with it, which saves parsing them twice.
	isCurrent := bytes.HasPrefix(text, fmt.Appendf(nil, `{"version":%d,`, Version))
	if !isCurrent && json.Unmarshal(text, &header) == nil && header.Version > Version {
		return fmt.Errorf("it has format version %d, and this Koperator reads up to %d: upgrade Koperator", header.Version, Version)
	}
	if err := json.Unmarshal(text, into); err != nil {
		return fmt.Errorf("%w: %v", ErrDamaged, err)
	}
	return nil
}
