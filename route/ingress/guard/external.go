package guard

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const (
	authTimeout = time.Minute // as in nginx
	maxDrain    = 64 << 10    // bytes of a response that are read to reuse its connection

	// An auth-url often leads back to this proxy. If its own path is guarded, the
	// requests would never end, so they are counted in Via.
	via     = "1.1 readdress-auth"
	maxHops = 3
)

// external is authentication by another service.
type external struct {
	transport http.RoundTripper
	method    string
	origin    string // scheme://host:port, in which "$host" is the route's host
	target    template
	redirect  template // for X-Auth-Request-Redirect
	signIn    template // optional
	headers   []string // copied from the service's response to the request
}

// externalNames are the annotations that readExternal reads.
var externalNames = []string{
	"auth-url", "auth-method", "auth-request-redirect", "auth-response-headers", "auth-signin",
	"auth-signin-redirect-param", "auth-always-set-cookie", "auth-snippet", "auth-proxy-set-headers",
}

var (
	originOfURL  = regexp.MustCompile(`^(https?://)(.*?)(?:[/?]|\$\{?request_uri|$)`)
	hostVariable = regexp.MustCompile(`\$((best_http_|http_)?host\b|\{(best_http_|http_)?host\})`)
	signInURL    = regexp.MustCompile(`^((https?|\$scheme|\$pass_access_scheme)://|/[^$])`)

	methods        = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}
	framingHeaders = []string{"Connection", "Content-Length", "Expect", "Host", "Te", "Trailer", "Transfer-Encoding", "Upgrade"}
)

func (o *object) readExternal() {
	address := o.get("auth-url")
	if !address.Set {
		return
	}
	o.take(externalNames...)
	method := o.get("auth-method")
	x := &external{transport: o.reader.Transport, method: cmp.Or(method.Text, "GET"), redirect: template{{value: request.target}}}
	if x.transport == nil {
		o.refuse(address.Origin(), "external authentication is not enabled in this proxy: set Options.Transport")
	}
	if !slices.Contains(methods, x.method) {
		o.refuse(method.Origin(), "%.64q is not a supported method: write one of %s", method.Text, strings.Join(methods, ", "))
	}
	for _, v := range o.names.find(o.in.Annotations, "auth-snippet", "auth-proxy-set-headers") {
		o.refuse(v.Origin(), "this option is unsupported, and the service may decide differently without it: remove it")
	}
	x.origin, x.target = o.parseAuthURL(address)
	if v := o.get("auth-request-redirect"); v.Set {
		x.redirect = o.parseTemplate(v, 0)
	}
	if v := o.get("auth-signin"); v.Set {
		x.signIn = o.parseSignIn(v, cmp.Or(o.get("auth-signin-redirect-param").Text, "rd"))
	}
	for at, name := range o.get("auth-response-headers").Items(",") {
		if name = http.CanonicalHeaderKey(name); !token.Is(name) || slices.Contains(framingHeaders, name) {
			o.refuse(at, "%.64q is not a header that can be passed on: write names such as X-Auth-Request-User, separated by commas", name)
			break
		}
		x.headers = append(x.headers, name)
	}
	o.policy.external, o.policy.withheld = x, append(o.policy.withheld, x.headers...)
}

// parseAuthURL separates the origin, which nothing of a request may change, from the rest.
func (o *object) parseAuthURL(v dialect.Value) (origin string, target template) {
	match := originOfURL.FindStringSubmatch(v.Text)
	if match == nil {
		o.refuse(v.Origin(), "this is not a valid URL: begin it with http:// or https://")
		return "", nil
	}
	scheme, host := match[1], hostVariable.ReplaceAllLiteralString(match[2], "$host")
	if _, err := hostname.Parse(hostVariable.ReplaceAllLiteralString(match[2], "host")); err != nil {
		o.refuse(v.At(len(scheme)), "the host is not valid: write a name or $host, optionally with a port")
	} else if _, err := url.Parse(scheme + "host/" + v.Text[len(scheme)+len(match[2]):]); err != nil {
		o.refuse(v.Origin(), "the path is not valid: percent-encode its special characters")
	}
	return scheme + host, o.parseTemplate(v, len(scheme)+len(match[2]))
}

// parseSignIn adds the client's URL as a parameter, unless v already has that.
func (o *object) parseSignIn(v dialect.Value, parameter string) template {
	if !signInURL.MatchString(v.Text) {
		o.refuse(v.Origin(), "this is not a valid URL: begin it with http://, https:// or a fixed path")
	}
	_, query, hasQuery := strings.Cut(v.Text, "?")
	if values, _ := url.ParseQuery(query); values.Get(parameter) == "" {
		separator := "?"
		if hasQuery {
			separator = "&"
		}
		v.Text += separator + url.QueryEscape(parameter) + "=$scheme://$http_host$escaped_request_uri"
	}
	return o.parseTemplate(v, 0)
}

func (x *external) usesHost() bool { return strings.Contains(x.origin, "$host") }

// check asks the service about a request to a route's host, and also returns the
// headers of its response.
func (x *external) check(r request, routeHost string) (verdict, http.Header) {
	failed := func(err error) verdict {
		return verdict{status: http.StatusInternalServerError, err: fmt.Errorf("guard: auth-url at %s: %w", x.origin, err)}
	}
	if strings.Count(strings.Join(r.Header["Via"], ","), via) >= maxHops {
		return failed(errors.New("it leads to a guarded path: serve it from an Ingress without auth-url")), nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), authTimeout)
	defer cancel()
	address := strings.ReplaceAll(x.origin, "$host", routeHost) + "/" + strings.TrimPrefix(x.target.expand(r), "/")
	question, err := http.NewRequestWithContext(ctx, x.method, address, nil)
	if err != nil {
		return failed(err), nil
	}
	x.describe(r, question.Header)
	answer, err := x.transport.RoundTrip(question)
	if err != nil {
		return failed(err), nil
	}
	defer answer.Body.Close()
	switch status := answer.StatusCode; {
	case status/100 == 2:
		_, _ = io.CopyN(io.Discard, answer.Body, maxDrain)
		return verdict{}, answer.Header
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		_, _ = io.CopyN(io.Discard, answer.Body, maxDrain)
		return verdict{status: status, challenge: answer.Header["Www-Authenticate"]}, answer.Header
	}
	return failed(fmt.Errorf("it answered %d, not 2xx, 401 or 403", answer.StatusCode)), nil
}

// describe fills h with the headers that the service gets.
func (x *external) describe(r request, h http.Header) {
	maps.Copy(h, r.Header.Clone())
	// Services trust headers such as X-Forwarded-Uri to say what was requested, and
	// some read an underscore as a hyphen.
	maps.DeleteFunc(h, func(name string, _ []string) bool {
		return slices.Contains(framingHeaders, name) || strings.Contains(name, "_") ||
			strings.HasPrefix(name, "X-Forwarded-") || strings.HasPrefix(name, "X-Original-")
	})
	h.Add("Via", via)
	h.Set("X-Original-URL", r.client.URL.String())
	h.Set("X-Original-URI", r.target())
	h.Set("X-Original-Method", r.Method)
	h.Set("X-Scheme", r.scheme())
	h.Set("X-Real-IP", r.address())
	h.Set("X-Forwarded-For", r.address())
	h.Set("X-Auth-Request-Redirect", x.redirect.expand(r))
}
