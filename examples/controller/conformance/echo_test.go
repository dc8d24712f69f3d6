package conformance

import (
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/websocket"
	"sigs.k8s.io/gateway-api/conformance/utils/roundtripper"
)

// An echo answers on one port of a pod as the suite expects of its echo-basic
// image. That program cannot be used, because it listens on all interfaces.
type echo struct {
	pod, namespace string
	logs           *logs
	protoMajor     int      // the only version of HTTP that the port accepts
	attempts       sync.Map // from a request's uuid to an *atomic.Int64
}

func (e *echo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.logs.record(e.pod, r)
	query := r.URL.Query()
	switch {
	case r.ProtoMajor != e.protoMajor:
		http.Error(w, "this port does not accept "+r.Proto, http.StatusBadRequest)
	case r.URL.Path == "/ws":
		websocket.Handler(func(c *websocket.Conn) { io.Copy(c, c) }).ServeHTTP(w, r)
	case e.mustFail(query.Get("uuid"), query.Get("succeedAfter")):
		sleep(query.Get("delayRetry"))
		status, err := strconv.Atoi(query.Get("responseCode"))
		if err != nil {
			panic(http.ErrAbortHandler) // closes the connection
		}
		w.WriteHeader(status)
	default:
		sleep(query.Get("delay"))
		e.describe(w, r)
	}
}

// mustFail counts an attempt, and reports whether the request asks for it to fail.
func (e *echo) mustFail(uuid, failures string) bool {
	n, err := strconv.ParseInt(failures, 10, 64)
	if err != nil {
		return false
	}
	count, _ := e.attempts.LoadOrStore(uuid, new(atomic.Int64))
	return count.(*atomic.Int64).Add(1) <= n
}

// describe answers with the request, and with the headers that it asks for.
func (e *echo) describe(w http.ResponseWriter, r *http.Request) {
	for field := range strings.SplitSeq(r.Header.Get("X-Echo-Set-Header"), ",") {
		if name, value, ok := strings.Cut(field, ":"); ok {
			w.Header()[name] = append(w.Header()[name], value) // tests depend on the name's case
		}
	}
	var state roundtripper.TLS
	if r.TLS != nil {
		state.ServerName = r.TLS.ServerName
		for _, c := range r.TLS.PeerCertificates {
			state.PeerCertificates = append(state.PeerCertificates, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw})))
		}
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(roundtripper.CapturedRequest{
		Method: r.Method, Host: r.Host, Path: r.RequestURI, Protocol: r.Proto, Headers: r.Header,
		Pod: e.pod, Namespace: e.namespace, TLS: state,
	})
}

func sleep(duration string) {
	if d, err := time.ParseDuration(duration); err == nil {
		time.Sleep(d)
	}
}
