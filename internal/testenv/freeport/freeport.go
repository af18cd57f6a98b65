// Package freeport reserves TCP ports for programs that a test starts.
//
// A port that the kernel picks (":0") is free only at that moment: the next listener or client may get it too. These
// ports are below those that the kernel hands out. A UDP socket with the same number keeps other tests away, in any
// process, until the test ends.
package freeport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Kubernetes' node ports begin at the limit.
const lowest, limit = 20_000, 30_000

// One reserves a port on all addresses.
func One(t testing.TB) int32 {
	t.Helper()
	return Range(t, 1)
}

// Address reserves a port, and returns it as host:port on the loopback interface.
func Address(t testing.TB) string {
	t.Helper()
	return fmt.Sprintf("127.0.0.1:%d", One(t))
}

// Range reserves count ports in a row, and returns the first.
func Range(t testing.TB, count int32) int32 {
	t.Helper()
	var err error
	for range 1000 {
		first := lowest + rand.Int32N(limit-lowest-count)
		if err = reserve(t, first, count); err == nil {
			return first
		}
	}
	t.Fatalf("there are no free ports: %v", err)
	return 0
}

// reserve holds what it got until the test ends, even if it fails at a later port.
func reserve(t testing.TB, first, count int32) error {
	for port := first; port < first+count; port++ {
		lock, err := net.ListenPacket("udp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return err
		}
		t.Cleanup(func() { _ = lock.Close() })
		listener, err := net.Listen("tcp", fmt.Sprintf(":%d", port))
		if err != nil {
			return err
		}
		if err := listener.Close(); err != nil {
			return err
		}
	}
	return nil
}
