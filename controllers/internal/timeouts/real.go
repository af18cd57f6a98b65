//go:build !shorttimeouts

package timeouts

const speedup = 1
