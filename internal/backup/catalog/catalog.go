// Package catalog sums up the objects of one hour, so that a reader need not open them all.
//
// A catalog only says where to look, and what was there. Records are restored and deleted by the objects' own indexes, so one that is missing, damaged or
// outdated costs time, and nothing else.
package catalog

import (
	"encoding/binary"
	"fmt"
	"time"

	"koperator.dev/koperator/internal/backup/batch"
	"koperator.dev/koperator/internal/backup/format"
)

// Period is the time that one catalog covers.
const Period = time.Hour

// A file has the size of its packed Summary, that Summary, its packed Contents, which most readers skip, and the CRC-32C of all that.
const prefixSize = 4

// Summary is enough for a plan, and to tell whether expiry has work in the hour.
type Summary struct {
	Version int       `json:"version"`
	Start   time.Time `json:"start"`
	// Bytes is the size of all objects.
	Bytes int64  `json:"bytes"`
	Spans []Span `json:"spans"`
	// IsExact means that the objects hold every offset of the spans, and no others. A catalog of v0.7.0 can hide a lost object.
	IsExact bool `json:"exact,omitempty"`
	// Expired is how much of the spans had expired when their objects were last examined. See ledger.Expiry.
	Expired int64 `json:"expired,omitempty"`
	// StaleSince is the earliest of its entries'.
	StaleSince time.Time `json:"staleSince,omitzero"`
}

// End is the start of the next hour.
func (s Summary) End() time.Time { return s.Start.Add(Period) }

// Span is a run of a stream's chunks, and their bytes.
type Span struct {
	format.Stream
	From int64 `json:"from"`
	To   int64 `json:"to"`
	Size int64 `json:"size"`
}

// Chunks returns each span as if it were one chunk.
func (s Summary) Chunks() []format.Chunk {
	chunks := make([]format.Chunk, len(s.Spans))
	for i, span := range s.Spans {
		chunks[i] = format.Chunk{Stream: span.Stream, From: span.From, To: span.To, Size: span.Size}
	}
	return chunks
}

// Contents lists an hour's objects in order.
type Contents struct {
	Version int     `json:"version"`
	Entries []Entry `json:"objects"`
	// Topics has the positions of the entries with chunks of each topic ID. Each is a varint with its distance from the previous one.
	Topics map[string][]byte `json:"topics"`
}

// Entry is one object.
type Entry struct {
	Key  string `json:"key"`
	Size int64  `json:"size"`
	// StaleSince is when expiry first kept the object although some of its records had expired.
	StaleSince time.Time `json:"staleSince,omitzero"`
}

// Holding returns the entries with chunks of any of these topics.
func (c Contents) Holding(topicIDs map[string]bool) (entries []Entry) {
	holds := make([]bool, len(c.Entries))
	for id := range topicIDs {
		var position uint64
		for distances := c.Topics[id]; len(distances) > 0; {
			distance, size := binary.Uvarint(distances)
			position += distance
			if size <= 0 || position >= uint64(len(holds)) {
				return c.Entries
			}
			holds[position] = true
			distances = distances[size:]
		}
	}
	for i, entry := range c.Entries {
		if holds[i] {
			entries = append(entries, entry)
		}
	}
	return entries
}

// Hour is a stored catalog.
type Hour struct {
	Summary
	contents []byte
}

// Read parses the file with a key.
func Read(key string, file []byte) (*Hour, error) {
	const checksumSize = 4
	end := len(file) - checksumSize
	if end < prefixSize || binary.BigEndian.Uint32(file[end:]) != batch.Checksum(file[:end]) {
		return nil, fmt.Errorf("%w: its checksum is wrong", format.ErrDamaged)
	}
	middle := min(prefixSize+int64(binary.BigEndian.Uint32(file)), int64(end))
	h := &Hour{contents: file[middle:end]}
	if err := format.Unpack(file[prefixSize:middle], &h.Summary); err != nil {
		return nil, err
	}
	if format.CatalogKey(h.Start) != key {
		return nil, fmt.Errorf("%w: it is that of another hour", format.ErrDamaged)
	}
	return h, nil
}

// Contents decodes the list of objects.
func (h *Hour) Contents() (c Contents, err error) {
	err = format.Unpack(h.contents, &c)
	return c, err
}
