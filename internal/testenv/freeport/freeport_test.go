package freeport

import "testing"

// Nobody listens on these ports, so only the reservation keeps them apart.
func TestNoPortIsGivenTwice(t *testing.T) {
	given := map[int32]bool{}
	for range 250 {
		first := Range(t, 2)
		if given[first] || given[first+1] {
			t.Fatalf("%d or %d is given twice", first, first+1)
		}
		given[first], given[first+1] = true, true
	}
}
