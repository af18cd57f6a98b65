package store

import (
	"io"
	"slices"
)

// joined reads parts as one file, without copying them.
type joined struct {
	parts [][]byte
	// ends has the position after each part.
	ends []int64
}

func join(parts [][]byte) *io.SectionReader {
	j := joined{parts: parts}
	var size int64
	for _, part := range parts {
		size += int64(len(part))
		j.ends = append(j.ends, size)
	}
	return io.NewSectionReader(j, 0, size)
}

func (j joined) ReadAt(into []byte, position int64) (n int, _ error) {
	first, _ := slices.BinarySearch(j.ends, position)
	for i := first; i < len(j.parts) && n < len(into); i++ {
		unread := j.ends[i] - position - int64(n)
		n += copy(into[n:], j.parts[i][int64(len(j.parts[i]))-unread:])
	}
	if n < len(into) {
		return n, io.EOF
	}
	return n, nil
}
