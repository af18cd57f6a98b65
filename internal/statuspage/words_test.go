package statuspage

import "testing"

func TestByteSize(t *testing.T) {
	for bytes, want := range map[int64]string{0: "0 B", 20: "20 B", 1023: "1023 B", 1536: "1.5 KiB", 46 << 20: "46 MiB"} {
		if got := ByteSize(bytes); got != want {
			t.Errorf("%d bytes are %q, want %q", bytes, got, want)
		}
	}
}
