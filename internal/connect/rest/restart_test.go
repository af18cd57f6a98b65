package rest

import (
	"errors"
	"net/http"
	"slices"
	"testing"
)

func TestRestartsNameWhatRestarts(t *testing.T) {
	var got []string
	c := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
		got = append(got, r.Method+" "+r.RequestURI)
		w.WriteHeader(http.StatusAccepted)
	})
	err := errors.Join(c.RestartAll(t.Context(), "a b"), c.RestartTask(t.Context(), "a b", 2))
	want := []string{"POST /connectors/a%20b/restart?includeTasks=true", "POST /connectors/a%20b/tasks/2/restart"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
}
