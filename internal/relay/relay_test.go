package relay

import (
	"errors"
	"io"
	"net"
	"testing"
	"time"
)

func listen(t *testing.T) net.Listener {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func TestRelayPassesBytesOnAndEndsWhenIdle(t *testing.T) {
	const linger = 300 * time.Millisecond
	listener, broker, gone := listen(t), listen(t), listen(t)
	dial := func() net.Conn {
		conn, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	holder, ended := dial(), make(chan error)
	go func() { ended <- Serve(t.Context(), listener, linger) }()
	go func() {
		if conn, err := broker.Accept(); err == nil {
			_, _ = io.Copy(conn, conn)
		}
	}()
	if err := errors.Join(Hold(t.Context(), holder), gone.Close()); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-ended:
		t.Fatalf("it ends while a command holds it: %v", err)
	case <-time.After(3 * linger):
	}
	if err := Connect(t.Context(), dial(), gone.Addr().String()); !errors.Is(err, ErrUnreachable) {
		t.Errorf("a broker that is gone: %v", err)
	}
	conn, answer := dial(), make([]byte, 4)
	if err := Connect(t.Context(), conn, broker.Addr().String()); err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(conn, "ping")
	if _, err := io.ReadFull(conn, answer); err != nil || string(answer) != "ping" {
		t.Errorf("got %q: %v", answer, err)
	}
	if err := errors.Join(conn.Close(), holder.Close(), <-ended); err != nil {
		t.Error(err)
	}
}
