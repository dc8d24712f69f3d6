package guard_test

import (
	"cmp"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

const (
	prefix = "nginx.ingress.kubernetes.io/"

	// office is the network that the allow lists of these tests admit. insider is the address of
	// a client in it, and outsider that of a client elsewhere, whom the guards should keep out.
	office   = "192.0.2.0/24"
	insider  = "192.0.2.1:1"
	outsider = "203.0.113.1:1"

	everyone = "0.0.0.0/0,::/0"
	acme     = "/.well-known/acme-challenge/token"
	ann      = "Basic YW5uOnNlc2FtZQ==" // the Authorization header for ann:sesame
)

type values = map[string]string

// newIngress returns an Ingress for the host "h". Its paths, by default only "/", lead to a
// Service with the name of the Ingress. An annotation without a slash, such as "auth-url", gets
// the prefix of ingress-nginx.
func newIngress(name, class string, annotations values, paths ...string) *ingress.Ingress {
	in := &ingress.Ingress{Namespace: "shop", Name: name, ClassName: class, Annotations: values{}, Rules: []ingress.Rule{{Host: "h"}}}
	for key, value := range annotations {
		if !strings.Contains(key, "/") {
			key = prefix + key
		}
		in.Annotations[key] = value
	}
	if paths == nil {
		paths = []string{"/"}
	}
	for _, path := range paths {
		in.Rules[0].Paths = append(in.Rules[0].Paths, ingress.Path{Path: path, Type: "ImplementationSpecific", Backend: &ingress.BackendRef{Service: name, Port: 80}})
	}
	return in
}

// secrets are the Secrets that a rig knows, by namespace/name. For their hashes, see parseHash.
var secrets = map[string]map[string][]byte{
	"shop/file":    {"auth": []byte("# staff\r\nann:=sesame:Ann\r\n\nann:=second\nbob:=other\n")},
	"shop/f5":      {"htpasswd": []byte("ann:=sesame")},
	"shop/map":     {"ann": []byte("=sesame\n")},
	"shop/empty":   {"auth": nil},
	"shop/plain":   {"auth": []byte("# staff\nbob:classified")},
	"shop/torn":    {"auth": []byte("classified")},
	"shop/lenient": {"auth": []byte("ann:{PLAIN}sesame\nbob:")},
	"other/file":   {"auth": []byte("ann:=sesame")},
}

// parseHash accepts only a fake hash, which is an equals sign and the password: "=sesame".
func parseHash(hash string) (func(string) bool, error) {
	if hash[0] != '=' {
		return nil, errors.New("unknown hash")
	}
	return func(password string) bool { return password == hash[1:] }, nil
}

// A transport answers requests in memory. The status 502 stands for a refused connection.
type transport http.HandlerFunc

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	f(w, r)
	if w.Code == http.StatusBadGateway {
		return nil, errors.New("connection refused")
	}
	response := w.Result()
	response.Request = r
	return response, nil
}

// A rig is a proxy with a backend and an authentication service, all in memory. Set the first
// group of fields as needed, call load, and send requests with get.
type rig struct {
	mode    ingress.Mode
	dropIn  bool
	config  map[string]values // the data of the controllers' ConfigMaps, by dialect
	cluster *ingress.Cluster
	service http.HandlerFunc // the authentication service; nil admits the cookie session=ann

	*ingress.Result
	handler   http.Handler
	asked     *http.Request // what the authentication service got during the last request, or nil
	forwarded *http.Request // what the backend got during the last request, or nil
	record    sitehttp.Record
}

func (r *rig) options() *guard.Options {
	return &guard.Options{
		Secret:             func(namespace, name string) map[string][]byte { return secrets[namespace+"/"+name] },
		ParseHash:          parseHash,
		Transport:          transport(r.authenticate),
		ClientCertificates: r.dropIn,
	}
}

// loaderOptions returns options with which nothing enforces the guards.
func (r *rig) loaderOptions() *dialects.Options {
	opts := &dialects.Options{Mode: r.mode, DropIn: r.dropIn, ConfigMaps: make(map[string]*ingress.ConfigMap)}
	for name, data := range r.config {
		opts.ConfigMaps[name] = &ingress.ConfigMap{Name: name, Data: data}
	}
	return opts
}

func (r *rig) authenticate(w http.ResponseWriter, req *http.Request) {
	r.asked = req
	switch {
	case r.service != nil:
		r.service(w, req)
	case req.Header.Get("Cookie") == "session=ann":
		w.Header().Set("X-User", "ann")
		w.Header().Set("X-Private", "unlisted")
		w.Header().Set("Set-Cookie", "session=renewed")
		w.WriteHeader(http.StatusAccepted)
	default:
		w.Header().Set("WWW-Authenticate", "Bearer")
		w.WriteHeader(http.StatusUnauthorized)
	}
}

func (r *rig) load(list ...*ingress.Ingress) *rig {
	return r.loadWith(r.options(), list...)
}

func (r *rig) loadWith(opts *guard.Options, list ...*ingress.Ingress) *rig {
	return r.use(r.dispatch(opts, list...))
}

// dispatch translates the Ingresses, whose policies a Guard with these options enforces.
func (r *rig) dispatch(opts *guard.Options, list ...*ingress.Ingress) *ingress.Result {
	loading := r.loaderOptions()
	loading.Enforce = guard.New(opts).Enforce
	objects := dialects.Objects{Ingresses: list}
	return objects.Dispatch(r.cluster, loading)
}

func (r *rig) use(result *ingress.Result) *rig {
	s, _ := site.New(result.Entries, &site.Options{Cluster: r.cluster})
	r.Result, r.handler = result, sitehttp.New(s, &sitehttp.Options{
		Done: func(_ *http.Request, rec sitehttp.Record) { r.record = rec },
		Transport: transport(func(w http.ResponseWriter, req *http.Request) {
			r.forwarded = req.Clone(req.Context())
			w.Header().Set("Set-Cookie", "cart=1")
		}),
	})
	return r
}

// serve returns a rig with one Ingress of ingress-nginx.
func serve(annotations values, paths ...string) *rig {
	return new(rig).load(newIngress("web", "nginx", annotations, paths...))
}

// get sends a request from a client's address. target is a URL, or a path of the host "h", and
// header has pairs of names and values: r.get(outsider, "/admin", "Cookie", "session=ann").
func (r *rig) get(from, target string, header ...string) *httptest.ResponseRecorder {
	if target[0] == '/' {
		target = "http://h" + target
	}
	req := httptest.NewRequest("GET", target, nil)
	req.RemoteAddr = from
	for i := 0; i < len(header); i += 2 {
		req.Header.Add(header[i], header[i+1])
	}
	return r.do(req)
}

func (r *rig) do(req *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	r.asked, r.forwarded = nil, nil
	r.handler.ServeHTTP(w, req)
	return w
}

// backend returns the Service that got the last request, or "".
func (r *rig) backend() string {
	if r.forwarded == nil {
		return ""
	}
	name, _, _ := strings.Cut(r.forwarded.URL.Host, ".")
	return name
}

// errors returns the problems of the severity Error, one to a line, or "none".
func (r *rig) errors() string {
	var lines []string
	for _, p := range r.Problems {
		if p.Severity == ingress.Error {
			lines = append(lines, p.Error())
		}
	}
	return cmp.Or(strings.Join(lines, "\n"), "none")
}
