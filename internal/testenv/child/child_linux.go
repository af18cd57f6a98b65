// Package child configures the processes that tests start.
package child

import "syscall"

// DiesWithParent ends a process even if its test is killed.
func DiesWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
