// Package compress applies the Compression of an entry, with gzip and Brotli.
package compress

import (
	"cmp"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/gzip"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

type encoder interface {
	io.WriteCloser
	Flush() error
	Reset(io.Writer)
}

// A codec makes the encoders of one content coding.
type codec struct {
	defaultLevel int
	idle         []sync.Pool // by level
	create       func(level int) encoder
}

var codecs = map[string]*codec{
	"gzip": {gzip.BestSpeed, make([]sync.Pool, gzip.BestCompression+1), func(level int) encoder {
		w, _ := gzip.NewWriterLevel(nil, level) // the level is valid
		return w
	}},
	"br": {4, make([]sync.Pool, brotli.BestCompression+1), func(level int) encoder {
		return brotli.NewWriterOptions(nil, brotli.WriterOptions{Quality: level, LGWin: 19}) // a window of 512 KiB
	}},
}

// A rule is a Compression that is ready for use.
type rule struct {
	*ingress.Compression
	codec *codec
	skip  *regexp.Regexp // may be nil
}

// lastSkip spares compiling one setting of a ConfigMap for each route.
var lastSkip atomic.Pointer[regexp.Regexp]

func compileSkip(expr string) *regexp.Regexp {
	if expr == "" {
		return nil
	}
	re := lastSkip.Load()
	if re == nil || re.String() != expr {
		re, _ = regexp.Compile(expr) // a route has been validated
		lastSkip.Store(re)
	}
	return re
}

// Middleware compresses the responses of a route. It is for sitehttp.Options.
func Middleware(route *site.Route, next http.Handler) http.Handler {
	var rules []rule
	for i, c := range route.Entry.Compression {
		if codec := codecs[c.Encoding]; codec != nil {
			rules = append(rules, rule{&route.Entry.Compression[i], codec, compileSkip(c.SkipAgents)})
		}
	}
	if rules == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		out := &writer{ResponseWriter: w, request: r, rules: rules}
		next.ServeHTTP(out, r)
		// This is not deferred, because a response that was aborted must not look complete.
		if out.encoder != nil && out.encoder.Close() == nil {
			out.encoder.Reset(nil)
			out.idle.Put(out.encoder)
		}
	})
}

// suits reports whether a response with these headers is worth compressing.
func (r *rule) suits(h http.Header) bool {
	if n, err := strconv.ParseInt(h.Get("Content-Length"), 10, 64); err == nil && n < max(r.MinLength, 1) {
		return false
	}
	typ, _, _ := strings.Cut(h.Get("Content-Type"), ";")
	return !strings.HasPrefix(typ, "application/grpc") && // which has its own compression
		(len(r.Types) == 0 || slices.ContainsFunc(r.Types, func(t string) bool { return strings.EqualFold(t, strings.TrimSpace(typ)) }))
}

// welcome reports whether the client of a request gets r's encoding.
func (r *rule) welcome(request *http.Request) bool {
	parameters, ok := find(request.Header, "Accept-Encoding", r.Encoding)
	if _, weight, found := strings.Cut(parameters, "="); found {
		q, _ := strconv.ParseFloat(strings.TrimSpace(weight), 64) // an invalid weight is 0
		ok = q > 0
	}
	return ok && request.Method != http.MethodHead && request.ProtoAtLeast(1, 1) && (r.skip == nil || !r.skip.MatchString(request.UserAgent()))
}

// find looks for an item in a header that is a list.
func find(h http.Header, header, name string) (parameters string, ok bool) {
	for item := range strings.SplitSeq(strings.Join(h[header], ","), ",") {
		if item, parameters, _ := strings.Cut(item, ";"); strings.EqualFold(strings.TrimSpace(item), name) {
			return parameters, true
		}
	}
	return "", false
}

// A writer decides by the headers of a response, so it holds nothing back.
type writer struct {
	http.ResponseWriter
	request *http.Request
	rules   []rule

	begun   bool
	encoder encoder // nil if the response is not compressed
	idle    *sync.Pool
}

func (w *writer) WriteHeader(status int) {
	if !w.begun && status >= http.StatusOK {
		w.begun = true
		// These are the statuses that nginx compresses.
		if status == http.StatusOK || status == http.StatusForbidden || status == http.StatusNotFound {
			w.choose(w.Header())
		}
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *writer) choose(h http.Header) {
	_, fixed := find(h, "Cache-Control", "no-transform")
	for _, r := range w.rules {
		if fixed || h.Get("Content-Encoding") != "" || !r.suits(h) {
			continue
		}
		varyByEncoding(h)
		if r.welcome(w.request) {
			w.start(h, r)
		}
	}
}

// varyByEncoding adds Accept-Encoding to Vary. It writes one line, because nginx 1.22 reads only the last.
func varyByEncoding(h http.Header) {
	var names []string
	for name := range strings.SplitSeq(strings.Join(h["Vary"], ","), ",") {
		name = strings.TrimSpace(name)
		if name == "*" { // it forbids sharing the page, but nginx obeys it only if it stands alone
			h.Set("Vary", "*")
			return
		}
		if name != "" && !strings.EqualFold(name, "Accept-Encoding") {
			names = append(names, name)
		}
	}
	h.Set("Vary", strings.Join(append(names, "Accept-Encoding"), ", "))
}

func (w *writer) start(h http.Header, r rule) {
	h.Set("Content-Encoding", r.Encoding)
	h.Del("Content-Length")
	h.Del("Accept-Ranges")
	if tag := h.Get("Etag"); strings.HasPrefix(tag, `"`) {
		h.Set("Etag", "W/"+tag)
	}
	level := min(cmp.Or(r.Level, r.codec.defaultLevel), len(r.codec.idle)-1)
	w.idle = &r.codec.idle[level]
	w.encoder, _ = w.idle.Get().(encoder)
	if w.encoder == nil {
		w.encoder = r.codec.create(level)
	}
	w.encoder.Reset(w.ResponseWriter)
}

func (w *writer) Write(p []byte) (int, error) {
	if !w.begun {
		w.WriteHeader(http.StatusOK)
	}
	if w.encoder != nil {
		return w.encoder.Write(p)
	}
	return w.ResponseWriter.Write(p)
}

// FlushError is for [http.ResponseController].
func (w *writer) FlushError() (err error) {
	if !w.begun {
		w.WriteHeader(http.StatusOK)
	}
	if w.encoder != nil {
		err = w.encoder.Flush()
	}
	return cmp.Or(err, http.NewResponseController(w.ResponseWriter).Flush())
}

func (w *writer) Unwrap() http.ResponseWriter { return w.ResponseWriter }
