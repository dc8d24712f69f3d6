package policy

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/authurl"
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
}

var (
	methods   = []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}
	signInURL = regexp.MustCompile(`^((https?|\$scheme|\$pass_access_scheme)://|/[^$])`)
)

func (x *ExternalAuth) validate() error {
	switch {
	case x == nil:
		return nil
	case x.Method != "" && !slices.Contains(methods, x.Method):
		return fmt.Errorf("%.64q is not a supported method: write one of %s", x.Method, strings.Join(methods, ", "))
	case x.SignIn != "" && !signInURL.MatchString(x.SignIn):
		return errors.New("the sign-in URL is not valid: begin it with http://, https:// or a fixed path")
	}
	_, urlErr := authurl.Parse(x.URL)
	_, signInErr := authurl.ParseTemplate(x.SignIn)
	_, returnErr := authurl.ParseTemplate(x.ReturnTo)
	return cmp.Or(urlErr, signInErr, returnErr, checkHeaders(x.RequestHeaders...), checkHeaders(x.ResponseHeaders...))
}

func (x *ExternalAuth) describe() string {
	if x == nil {
		return ""
	}
	return "external authentication at " + cmp.Or(x.Method, "GET") + " " + x.URL + when(x.Forward, ", as forwardAuth") +
		when(len(x.RequestHeaders) > 0, ", sending only %s", headerList(x.RequestHeaders)) +
		when(len(x.ResponseHeaders) > 0, ", passing on %s", headerList(x.ResponseHeaders)) +
		when(x.SignIn != "", ", sign-in at %s", x.SignIn) + when(x.ReturnTo != "", ", returning to %s", x.ReturnTo)
}
