package conformance

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync"

	"k8s.io/client-go/rest"
)

// logs are those of the pods, in which the suite looks for mirrored requests.
type logs struct {
	mu    sync.Mutex
	byPod map[string][]byte
}

func (l *logs) record(pod string, r *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byPod == nil {
		l.byPod = make(map[string][]byte)
	}
	l.byPod[pod] = fmt.Appendf(l.byPod[pod], "Echoing back request made to %s to client\n", r.RequestURI)
}

// config returns a copy of base whose clients read these logs, for which the API server
// would ask a kubelet.
func (l *logs) config(base *rest.Config) *rest.Config {
	config := rest.CopyConfig(base)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return logReader{l, next} })
	return config
}

type logReader struct {
	*logs
	next http.RoundTripper
}

func (l logReader) RoundTrip(r *http.Request) (*http.Response, error) {
	pod, ok := strings.CutSuffix(r.URL.Path, "/log")
	if !ok {
		return l.next.RoundTrip(r)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	w := httptest.NewRecorder()
	w.Write(l.byPod[path.Base(pod)])
	return w.Result(), nil
}
