package controller

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"
)

// TestFirstSync covers both ways in which an API server can send a list. A real
// one offers only what its etcd supports.
func TestFirstSync(t *testing.T) {
	const (
		item     = `{"apiVersion": "v1", "kind": "Service", "metadata": {"namespace": "shop", "name": %q, "resourceVersion": "1"}}`
		page     = `{"apiVersion": "v1", "kind": "ServiceList", "metadata": {"resourceVersion": "1", "continue": %q}, "items": [` + item + `]}`
		added    = `{"type": "ADDED", "object": ` + item + `}`
		bookmark = `{"type": "BOOKMARK", "object": {"apiVersion": "v1", "kind": "Service",
			"metadata": {"resourceVersion": "1", "annotations": {"k8s.io/initial-events-end": "true"}}}}`
	)
	for name, streams := range map[string]bool{"stream": true, "pages": false} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				switch query := r.URL.Query(); {
				case query.Has("sendInitialEvents") != streams:
					w.WriteHeader(http.StatusBadRequest)
				case query.Has("watch"):
					if streams {
						fmt.Fprintf(w, added+added+bookmark, "a", "b")
					}
					w.(http.Flusher).Flush()
					<-r.Context().Done()
				case query.Has("continue"):
					fmt.Fprintf(w, page, "", "b")
				default:
					fmt.Fprintf(w, page, "more", "a")
				}
			}))
			t.Cleanup(server.Close)
			c := newController(testConfig(Config{REST: &rest.Config{Host: server.URL}}))
			require.NoError(t, c.connect())
			f := newFeed(c.store, key{kind: services})
			go c.watch(t.Context(), f)
			select {
			case <-f.settled.Done():
				assert.Len(t, c.store.list(services), 2)
			case <-time.After(time.Minute):
				t.Fatal("the feed did not sync")
			}
		})
	}
}
