package policy

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress/internal/authurl"
)

// ExternalAuth asks another service about each request. The service gets the
// request's headers but not its body, and admits it with a 2xx status.
//
// The URLs may use the variables $scheme, $pass_access_scheme, $host, $http_host,
// $best_http_host, $request_uri, $escaped_request_uri, $request_method and
// $remote_addr. Their values are escaped in a query, so that a client cannot add
// parameters.
type ExternalAuth struct {
	// URL is the address of the service. In its host, $host and its variants stand
	// for the route's host, which must not be a wildcard: a client cannot choose who
	// authenticates it.
	URL string `json:"url"`
	// Method is that of the request to the service. The default is GET.
	Method string `json:"method,omitempty"`
	// Forward selects Traefik's protocol: X-Forwarded-Uri and related headers describe
	// the request, and the client gets the service's refusal as it is. The default is
	// nginx's: X-Original-URL and related headers describe it, 401 and 403 are passed
	// on without their body, and any other refusal becomes a 500.
	Forward bool `json:"forward,omitempty"`
	// RequestHeaders, unless it is empty, limits the client's headers that the service gets.
	RequestHeaders []string `json:"request_headers,omitempty"`
	// ResponseHeaders reach the upstream only from the service, never from the client.
	ResponseHeaders []string `json:"response_headers,omitempty"`
	// SignIn, if set, is where a client is redirected instead of getting a 401.
	SignIn string `json:"sign_in,omitempty"`
	// ReturnTo is the value of X-Auth-Request-Redirect. The default is $request_uri.
	ReturnTo string `json:"return_to,omitempty"`
	// SetHeaders are up to 64 headers for the service. An empty value removes one. Values
	// may also use $http_NAME, $cookie_NAME, $arg_NAME, $args and $remote_user.
	SetHeaders map[string]string `json:"set_headers,omitempty"`
	// CookiesOnSuccess withholds the service's cookies from a client that gets an error.
	CookiesOnSuccess bool `json:"cookies_on_success,omitempty"`
	// CacheSeconds says, by status, how long an answer also holds for other requests to
	// the same route and host with the same CacheKey. That has the variables of
	// SetHeaders, and must include whatever identifies the client. Forward has no cache.
	CacheSeconds map[int]int `json:"cache_seconds,omitempty"`
	CacheKey     string      `json:"cache_key,omitempty"`
}

var (
	methods   = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}
	signInURL = regexp.MustCompile(`^((https?|\$scheme|\$pass_access_scheme)://|/[^$])`)
)

func (x *ExternalAuth) validate() error {
	switch {
	case x == nil:
		return nil
	case x.URL == "":
		return errors.New("url is missing: write the address of the service, beginning with http:// or https://")
	case x.Method != "" && !slices.Contains(methods, x.Method):
		return at("method", fmt.Errorf("%.64q is not a supported method: write one of %s", x.Method, strings.Join(methods, ", ")))
	case x.SignIn != "" && !signInURL.MatchString(x.SignIn):
		return at("sign_in", errors.New("the sign-in URL is not valid: begin it with http://, https:// or a fixed path"))
	case len(x.SetHeaders) > maxHeaders:
		return at("set_headers", fmt.Errorf("the service would get %d headers: set at most %d", len(x.SetHeaders), maxHeaders))
	case len(x.CacheSeconds) > 0 && x.CacheKey == "":
		return at("cache_key", errors.New("cache_key is missing: write one such as $http_authorization"))
	}
	for _, name := range slices.Sorted(maps.Keys(x.SetHeaders)) {
		if err := cmp.Or(token.CheckField(name, x.SetHeaders[name]), checkHeaders(name), checkText(x.SetHeaders[name])); err != nil {
			return at("set_headers", err)
		}
	}
	_, urlErr := authurl.Parse(x.URL)
	_, signInErr := authurl.ParseTemplate(x.SignIn)
	_, returnErr := authurl.ParseTemplate(x.ReturnTo)
	return cmp.Or(
		at("url", urlErr),
		at("sign_in", signInErr),
		at("return_to", returnErr),
		at("cache_key", checkText(x.CacheKey)),
		at("request_headers", checkHeaders(x.RequestHeaders...)),
		at("response_headers", checkHeaders(x.ResponseHeaders...)),
	)
}

// These limits bound the work that one request can cause.
const (
	maxHeaders   = 64
	maxVariables = 16
)

func checkText(text string) error {
	if strings.Count(text, "$") > maxVariables {
		return fmt.Errorf("a value has more than %d variables: use fewer", maxVariables)
	}
	_, err := authurl.ParseText(text)
	return err
}

// describe shows only a digest of the values in SetHeaders, which may be tokens.
func (x *ExternalAuth) describe() string {
	if x == nil {
		return ""
	}
	return "external authentication at " + cmp.Or(x.Method, "GET") + " " + x.URL + when(x.Forward, ", as forwardAuth") +
		when(len(x.RequestHeaders) > 0, ", sending only %s", headerList(x.RequestHeaders)) +
		when(len(x.ResponseHeaders) > 0, ", passing on %s", headerList(x.ResponseHeaders)) +
		when(x.SignIn != "", ", sign-in at %s", x.SignIn) + when(x.ReturnTo != "", ", returning to %s", x.ReturnTo) +
		when(len(x.SetHeaders) > 0, ", setting %s (sha256 %.12x)", headerList(slices.Collect(maps.Keys(x.SetHeaders))), sha256.Sum256(fmt.Appendf(nil, "%q", x.SetHeaders))) +
		when(x.CookiesOnSuccess, ", cookies only on success") +
		when(len(x.CacheSeconds) > 0, ", cached by %q for seconds %s", x.CacheKey, strings.TrimPrefix(fmt.Sprint(x.CacheSeconds), "map"))
}
