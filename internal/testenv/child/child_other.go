//go:build !linux

package child

import "syscall"

// DiesWithParent has no effect: only Linux can do that.
func DiesWithParent() *syscall.SysProcAttr { return nil }
