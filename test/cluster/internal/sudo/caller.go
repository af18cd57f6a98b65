package sudo

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"syscall"
)

// Caller is what sudo takes away from a process. It travels in a file, because sudo logs its arguments, and may refuse --preserve-env.
type Caller struct {
	UID, GID    int
	Groups      []int
	Environment []string
}

// SaveCaller describes this process in a file that no other user can read.
func SaveCaller() (string, error) {
	groups, err := os.Getgroups()
	if err != nil {
		return "", err
	}
	file, err := os.CreateTemp("", "koperator-caller-")
	if err != nil {
		return "", err
	}
	err = json.NewEncoder(file).Encode(Caller{UID: os.Getuid(), GID: os.Getgid(), Groups: groups, Environment: os.Environ()})
	return file.Name(), errors.Join(err, file.Close())
}

// RestoreCaller gives this process the environment that SaveCaller has saved, and removes the file.
func RestoreCaller(file string) (*Caller, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	caller := &Caller{}
	if err := json.Unmarshal(content, caller); err != nil {
		return nil, err
	}
	os.Clearenv()
	for _, variable := range caller.Environment {
		name, value, _ := strings.Cut(variable, "=")
		err = errors.Join(err, os.Setenv(name, value))
	}
	return caller, errors.Join(err, os.Remove(file))
}

// Become gives up root.
func (c *Caller) Become() error {
	return errors.Join(syscall.Setgroups(c.Groups), syscall.Setgid(c.GID), syscall.Setuid(c.UID))
}
