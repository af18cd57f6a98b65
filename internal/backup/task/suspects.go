package task

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"

	"koperator.dev/koperator/apis/kafka/v1beta1"
	"koperator.dev/koperator/internal/backup/format"
)

// Suspects is the value of v1beta1.AnnotationSuspectFiles. Tasks cannot write to the destination, so their findings reach the first
// worker as a part of its task. It reads those files itself.
type Suspects []Suspect

// Suspect is an entry of Report.Damaged. By names the restore or the verification, so that its retries add nothing.
type Suspect struct {
	File string `json:"file"`
	By   string `json:"by"`
}

// MostSuspects keeps the worker's argument short. Its verification finds the other files.
const MostSuspects = 50

// SuspectsOf ignores an entry that names no file of a backup.
func SuspectsOf(b *v1beta1.KafkaBackup) Suspects {
	var all Suspects
	if json.Unmarshal([]byte(b.Annotations[v1beta1.AnnotationSuspectFiles]), &all) != nil {
		return nil
	}
	return slices.DeleteFunc(all, func(s Suspect) bool {
		dir, _ := path.Split(s.File)
		return dir != format.ObjectsDir && dir != format.CheckpointsDir
	}).newest()
}

// With adds the files that are not listed yet.
func (s Suspects) With(by string, files []string) Suspects {
	all := slices.Clone(s)
	for _, file := range files {
		if found := (Suspect{File: file, By: by}); !slices.Contains(all, found) {
			all = append(all, found)
		}
	}
	return all.newest()
}

func (s Suspects) newest() Suspects { return s[max(0, len(s)-MostSuspects):] }

func (s Suspects) String() string {
	text, _ := json.Marshal(s) // it has no type that can fail
	return string(text)
}

// ID is short, and differs between lists.
func (s Suspects) ID() string {
	sum := sha256.Sum256([]byte(s.String()))
	return fmt.Sprintf("%x", sum[:8])
}
