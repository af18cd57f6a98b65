// Package cputime measures how busy this machine is, to tell a starved test from a slow product.
package cputime

import (
	"fmt"
	"math"
	"os"
	"time"
)

// Sample has the ticks of all cores since the machine started. They are zero without /proc/stat.
type Sample struct {
	At        time.Time
	idle, all float64
}

func Read() Sample {
	unknown := Sample{At: time.Now()}
	text, err := os.ReadFile("/proc/stat")
	if err != nil {
		return unknown
	}
	var user, nice, system, idle, ioWait, irq, softIRQ, stolen float64
	if _, err := fmt.Sscanf(string(text), "cpu %f %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &ioWait, &irq, &softIRQ, &stolen); err != nil {
		return unknown
	}
	return Sample{time.Now(), idle + ioWait, user + nice + system + idle + ioWait + irq + softIRQ + stolen}
}

// Use is the busy fraction of all cores, or NaN if it is unknown.
type Use float64

func (s Sample) UseSince(earlier Sample) Use {
	return Use(1 - (s.idle-earlier.idle)/(s.all-earlier.all))
}

func (u Use) String() string {
	if math.IsNaN(float64(u)) {
		return "unknown"
	}
	return fmt.Sprintf("%.0f%%", 100*u)
}
