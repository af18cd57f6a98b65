package mockconnect

import "net/http"

func (w *Workers) restartTask(_ http.ResponseWriter, r *http.Request) {
	w.Lock()
	defer w.Unlock()
	w.Changes = append(w.Changes, r.Method+" "+r.URL.Path)
}
