package format

import "time"

const (
	// FindingsDir has one file, FindingsKey, once the first worker has found damage or begun a verification.
	FindingsDir = "findings/"
	FindingsKey = FindingsDir + "findings.json.gz"
)

// Findings are what the first worker knows about the state of its history's files. A restore does not need them.
type Findings struct {
	Version int `json:"version"`
	// Since is the time of the claim that they belong to.
	Since time.Time `json:"since,omitzero"`
	// Holes has at most one entry for each stream.
	Holes   []Hole        `json:"holes,omitempty"`
	Corrupt []CorruptFile `json:"corrupt,omitempty"`
	// Unnamed is the damage in the files that Corrupt has no room for. UnnamedBefore is that from before the running verification,
	// which finds it again unless it was repaired.
	Unnamed       Unnamed `json:"unnamed,omitzero"`
	UnnamedBefore Unnamed `json:"unnamedBefore,omitzero"`
	// Suspects identifies the last list of files that restores have found damaged, once they were checked.
	Suspects string `json:"suspects,omitempty"`
	// Found is when the latest damage was found.
	Found        time.Time    `json:"found,omitzero"`
	Verification Verification `json:"verification,omitzero"`
	// Fresh is how far new files were read.
	Fresh Fresh `json:"fresh,omitzero"`
}

// Unnamed is damage without the names of its files.
type Unnamed struct {
	// Ranges has at most one entry for each stream, from its first lost offset to its last.
	Ranges []Hole `json:"ranges,omitempty"`
	// From and Until are the first and the last corrupted checkpoint.
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
}

// IsZero reports whether there is no such damage.
func (u Unnamed) IsZero() bool { return len(u.Ranges) == 0 && u.From.IsZero() }

// Fresh has the times from which objects and checkpoints have not been read yet.
type Fresh struct {
	Objects     time.Time `json:"objects,omitzero"`
	Checkpoints time.Time `json:"checkpoints,omitzero"`
}

// Hole is a range of offsets, excluding To, in which a stream lacks records that a checkpoint needs.
type Hole struct {
	Stream
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Topic is the name, if it is known, and Existed a time at which the topic was backed up.
	Topic   string    `json:"topic,omitempty"`
	Existed time.Time `json:"existed,omitzero"`
	// NeedsCopy means that Kafka still has some of the records, so the partition's worker must begin a new generation.
	NeedsCopy bool `json:"needsCopy,omitempty"`
}

// CorruptFile is an object or a checkpoint with a wrong checksum.
type CorruptFile struct {
	Key string `json:"key"`
	// Chunks are the corrupted ones, if the object's index is intact.
	Chunks []Chunk `json:"chunks,omitempty"`
}

// Verification is the progress of reading every file.
type Verification struct {
	// Began is when the latest pass began. It covers the files from before then, and has read them up to LastFile.
	Began    time.Time `json:"began,omitzero"`
	LastFile string    `json:"lastFile,omitempty"`
	// Ended is when a pass last ended.
	Ended time.Time `json:"ended,omitzero"`
	// IsUrgent means that the pass does not spread its reads over the period.
	IsUrgent bool `json:"urgent,omitempty"`
	// Archived counts the files that the pass could not read because of their storage class, and ArchivedBefore those of the last
	// pass while another one runs.
	Archived       int `json:"archived,omitempty"`
	ArchivedBefore int `json:"archivedBefore,omitempty"`
}

// IsRunning reports whether a pass has begun, and not ended.
func (v Verification) IsRunning() bool { return v.Began.After(v.Ended) }
