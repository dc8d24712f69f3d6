package guard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/authurl"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This file asks an external service about a request.

const (
	authTimeout = time.Minute // as in nginx
	maxAnswer   = 1 << 20     // the most bytes that are read of the body of an answer
	// bodyTimeout is how long to go on reading an answer's body that is not needed. Reading it
	// to the end lets the connection be reused, but must not hold up the client's request.
	bodyTimeout = 10 * time.Millisecond

	// The service's URL often leads back to this proxy. If that path has external authentication
	// too, each request to the service would cause another. So each one adds via to the Via
	// header, and a request that already has it maxHops times fails.
	via     = "1.1 readdress-auth"
	maxHops = 3
)

// An external asks the authentication service of one policy about requests.
type external struct {
	*policy.ExternalAuth
	transport        http.RoundTripper
	url              authurl.URL
	signIn, returnTo authurl.Template
	headers          map[string]authurl.Template

	// ownHeaders are the headers that the proxy or the service sets, apart from the proxy's
	// X-Forwarded-* and X-Original-*. See isReserved.
	ownHeaders []string

	answers *cache[verdict] // nil if the policy asks for no cache
	key     authurl.Template
	id      string // identifies the policy in the keys of answers
}

// newExternal parses the URL and the templates of spec, which must have been validated.
func (g *Guard) newExternal(spec *policy.ExternalAuth) (*external, error) {
	if g.opts.Transport == nil {
		return nil, errors.New("external authentication is not enabled in this proxy: set Options.Transport")
	}
	x := &external{ExternalAuth: spec, transport: g.opts.Transport, headers: make(map[string]authurl.Template)}
	x.ownHeaders = slices.Concat([]string{"X-Real-IP", "X-Scheme", "X-Sent-From", "X-Auth-Request-Redirect"},
		spec.ResponseHeaders, slices.Collect(maps.Keys(spec.SetHeaders)))
	x.url, _ = authurl.Parse(spec.URL)
	x.signIn, _ = authurl.ParseTemplate(spec.SignIn)
	x.returnTo, _ = authurl.ParseTemplate(cmp.Or(spec.ReturnTo, "$request_uri"))
	for _, name := range slices.Sorted(maps.Keys(spec.SetHeaders)) {
		x.headers[http.CanonicalHeaderKey(name)], _ = authurl.ParseText(spec.SetHeaders[name])
	}
	if len(spec.CacheSeconds) > 0 {
		x.key, _ = authurl.ParseText(spec.CacheKey)
		x.answers, x.id = g.answers, (&policy.Access{External: spec}).String()
	}
	return x, nil
}

// requestHeaders implements authurl.Headers.
type requestHeaders struct{ r *http.Request }

func (h requestHeaders) Header(name string) (string, bool) {
	values, separator := h.r.Header[name], ", "
	if name == "Cookie" {
		separator = "; "
	}
	return strings.Join(values, separator), values != nil
}

func (h requestHeaders) User() string {
	name, _, _ := h.r.BasicAuth()
	return name
}

func variables(r *http.Request) *authurl.Request {
	c := sitehttp.ClientOf(r)
	return &authurl.Request{
		Scheme:  c.URL.Scheme,
		Host:    c.URL.Host,
		Target:  string(c.URL.AppendTarget(nil)),
		Method:  r.Method,
		Address: c.Addr.String(),
		Header:  requestHeaders{r},
	}
}

// check asks the service about a request to a route.
func (x *external) check(r *http.Request, e *ingress.Entry) verdict {
	var key digest
	vars := variables(r)
	if x.answers != nil {
		key = x.keyOf(vars, e)
		if v, ok := x.answers.get(key); ok {
			return v.clone()
		}
	}
	v, err := x.ask(r, vars, e.Pattern.Host)
	if err != nil {
		return verdict{status: http.StatusInternalServerError, err: fmt.Errorf("guard: auth-url at %s: %w", x.url.Origin, err)}
	}
	if v.lifetime > 0 {
		x.answers.put(key, v.clone(), v.lifetime)
	}
	return v
}

func (x *external) ask(r *http.Request, vars *authurl.Request, routeHost string) (v verdict, err error) {
	if strings.Count(strings.Join(r.Header["Via"], ","), via) >= maxHops {
		return v, errors.New("it leads to a guarded path: serve it from a route without external authentication")
	}
	ctx, cancel := context.WithTimeout(r.Context(), authTimeout)
	defer cancel()
	question, err := http.NewRequestWithContext(ctx, x.Method, x.url.Expand(vars, routeHost), nil)
	if err != nil {
		return v, err
	}
	question.Header = x.describe(r, vars)
	for name, template := range x.headers {
		if value := template.Expand(vars); value != "" {
			question.Header.Set(name, value)
		} else {
			question.Header.Del(name)
		}
	}
	question.Header["Via"] = append(slices.Clip(r.Header["Via"]), via)
	answer, err := x.transport.RoundTrip(question)
	if err != nil {
		return v, err
	}
	defer answer.Body.Close()
	if x.Forward && answer.StatusCode >= 300 {
		return relay(answer)
	}
	defer time.AfterFunc(bodyTimeout, cancel).Stop()
	_, _ = io.CopyN(io.Discard, answer.Body, maxAnswer)
	switch status := answer.StatusCode; {
	case status/100 == 2 && x.Forward:
		return verdict{identity: only(answer.Header, x.ResponseHeaders...)}, nil
	case status/100 == 2:
		return verdict{
			identity: only(answer.Header, x.ResponseHeaders...),
			response: only(answer.Header, "Set-Cookie"),
			lifetime: x.lifetime(answer),
		}, nil
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return verdict{
			status:   status,
			response: only(answer.Header, "Set-Cookie", challengeHeader),
			lifetime: x.lifetime(answer),
		}, nil
	}
	return v, fmt.Errorf("it answered %d, not 2xx, 401 or 403", answer.StatusCode)
}

// relay returns a verdict that passes the service's refusal on to the client.
func relay(answer *http.Response) (verdict, error) {
	body, err := io.ReadAll(http.MaxBytesReader(nil, answer.Body, maxAnswer))
	header := maps.Collect(maps.All(answer.Header))
	maps.DeleteFunc(header, func(name string, _ []string) bool { return token.IsFraming(name) || name == "Keep-Alive" })
	return verdict{status: answer.StatusCode, response: header, body: body}, err
}

// only returns a new header with the named fields of h.
func only(h http.Header, names ...string) http.Header {
	out := make(http.Header)
	for _, name := range names {
		if values := h.Values(name); values != nil {
			out[http.CanonicalHeaderKey(name)] = values
		}
	}
	return out
}

// describe returns the headers that the service gets.
func (x *external) describe(r *http.Request, vars *authurl.Request) http.Header {
	h := r.Header.Clone()
	if len(x.RequestHeaders) > 0 {
		h = only(h, x.RequestHeaders...)
	}
	maps.DeleteFunc(h, func(name string, _ []string) bool { return x.isReserved(name) })
	h.Set("X-Real-IP", vars.Address)
	h.Set("X-Forwarded-For", vars.Address)
	if x.Forward {
		h.Set("X-Forwarded-Method", vars.Method)
		h.Set("X-Forwarded-Proto", vars.Scheme)
		h.Set("X-Forwarded-Host", vars.Host)
		h.Set("X-Forwarded-Uri", vars.Target)
		return h
	}
	h.Set("X-Original-URL", sitehttp.ClientOf(r).URL.String())
	h.Set("X-Original-URI", vars.Target)
	h.Set("X-Original-Method", vars.Method)
	h.Set("X-Sent-From", "nginx-ingress-controller")
	h.Set("X-Scheme", vars.Scheme)
	h.Set("X-Auth-Request-Redirect", x.returnTo.Expand(vars))
	return h
}

// isReserved reports whether a client's header must be kept from the service, which could take
// it for one that the proxy has set. Services trust headers such as X-Forwarded-Uri to say what
// was requested. Some also read an underscore as a hyphen, so other spellings of ownHeaders,
// such as X_Real_IP, are reserved too.
func (x *external) isReserved(name string) bool {
	folded := string(token.Fold(nil, name))
	if token.IsFraming(folded) || strings.HasPrefix(folded, "x-forwarded-") || strings.HasPrefix(folded, "x-original-") {
		return true
	}
	isAlias := func(own string) bool { return !strings.EqualFold(name, own) && sameHeader(name, own) }
	return slices.ContainsFunc(x.ownHeaders, isAlias)
}
