package ingress

// Redirect: an answer instead of a backend.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
)

// A Redirect describes an HTTP redirect. Its target comes from exactly one of
// Rules, Location, FromQuery and Pattern.
type Redirect struct {
	// Status is 300 to 308, or 426 Upgrade Required. The default is 302.
	Status int `json:",case:ignore"`
	// StatusOther is used for methods other than GET and HEAD. The default is
	// Status.
	StatusOther int `json:",case:ignore"`

	// Rules rewrite the client's URL into the target. Their hook must be
	// AfterLocation. If they change the scheme, the default port of the old one is
	// dropped, unless a rule has set it. The entries of a dialect keep it.
	Rules []rewrite.Rule `json:",case:ignore"`
	// ListenerPort applies the Gateway API's port handling: Rules, which may be
	// empty, start from the listener's port instead of the URL's, and a default
	// port is omitted from the result. It is invalid with other kinds of target.
	ListenerPort bool `json:",case:ignore"`

	// Location is sent verbatim and may be relative.
	Location string `json:",case:ignore"`

	// FromQuery names a query parameter that holds the target. That must be an
	// absolute path, or an http or https URL whose host is in Hosts, which lists
	// names and "*.suffix" wildcards.
	FromQuery string   `json:",case:ignore"`
	Hosts     []string `json:",case:ignore"`

	// Pattern is a regular expression matched against
	// scheme://host[:port]/path[?query], with unreserved characters in the path
	// decoded and other escapes in upper case. Each match is replaced by Template,
	// as in Regexp.Expand. Captures and unmatched text keep the client's bytes. A
	// URL that does not match or change is not redirected. If finding all matches
	// could exceed RegexpLimits.Budget, were every instruction to run at every byte, the error is
	// rewrite.ErrBudget.
	//
	// Text of the request's path or query that directly follows the host begins the path, so
	// https://new.example$1 always leads to new.example. If such text cuts off the domain of
	// https://$1.new.example/, the error is ErrLocation. It can end the host only where the
	// template leaves that open, as https://$1/ and https://shop.$1/ do, or if the host remains
	// a single label.
	Pattern  string `json:",case:ignore"`
	Template string `json:",case:ignore"`

	// OnlyGET keeps Status for GET alone, so that HEAD gets StatusOther.
	OnlyGET bool `json:",case:ignore"`
}

// A RedirectRequest is the input to [Redirector.Answer].
type RedirectRequest struct {
	URL          rewrite.URL // clean, before any rule of the entry
	Method       string
	ListenerPort int // the port that received the request, or 0 to keep the URL's
}

// ErrLocation reports that a redirect's target is missing or not allowed. It
// matches rewrite.ErrRefused; respond with 400 Bad Request.
var ErrLocation = fmt.Errorf("ingress: the redirect target is missing or not allowed: %w", rewrite.ErrRefused)

// A Redirector is a compiled Redirect. It is immutable and safe for concurrent
// use. A nil Redirector never redirects.
type Redirector struct {
	status, other int
	location      string
	program       *rewrite.Program
	listenerPort  bool
	keepsPort     bool // even the default one of a scheme that the rules replace
	onlyGET       bool
	query         string
	hosts         *hostname.AllowList
	pattern       *regexp.Regexp
	template      string
	allow         int // budget / instructions: searches × (bytes of the URL + 1)
}

const (
	maxTemplate = 1024 // bytes
	maxLocation = 8192 // bytes of a Location, which is more than clients take
)

// CompileRedirect validates and compiles r. The options may be nil. The error
// joins all problems found.
func CompileRedirect(r *Redirect, opts *rewrite.Options) (*Redirector, error) {
	return (&compiler{opts: opts}).redirect(r)
}

// Validate returns the error that CompileRedirect would return, without compiling.
func (r *Redirect) Validate(opts *rewrite.Options) error {
	_, err := (&compiler{opts: opts, dry: true}).redirect(r)
	return err
}

func (c *compiler) redirect(r *Redirect) (*Redirector, error) {
	if r == nil {
		return nil, errors.New("there is no Redirect")
	}
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	status := cmp.Or(r.Status, 302)
	out := &Redirector{status: status, other: cmp.Or(r.StatusOther, status), listenerPort: r.ListenerPort, onlyGET: r.OnlyGET}
	for _, status := range slices.Compact([]int{out.status, out.other}) {
		if (status < 300 || status > 308) && status != 426 {
			fault("status %d is not a redirect: write 301, 302, 303, 307 or 308", status)
		}
	}
	ways := 0
	for _, way := range []string{r.Location, r.FromQuery, r.Pattern} {
		if way != "" {
			ways++
		}
	}
	if ways > 1 || ways == 1 && len(r.Rules) > 0 {
		fault("rules, location, from_query and pattern exclude each other: write one")
	}
	if r.Template != "" && r.Pattern == "" {
		fault("template needs a pattern: write one")
	}
	if len(r.Hosts) > 0 && r.FromQuery == "" {
		fault("hosts needs from_query: write the name of a parameter")
	}
	if r.ListenerPort && ways > 0 {
		fault("listener_port cannot be combined with location, from_query or pattern")
	}
	switch {
	case r.Location != "":
		out.location = r.Location
		if err := checkFixedLocation(r.Location); err != nil {
			fault("location: %w", err)
		}
	case r.FromQuery != "":
		hosts, bad := hostname.NewAllowList(r.Hosts)
		for _, err := range bad {
			fault("hosts[%d]: %w", err.Index, err.Err)
		}
		out.query, out.hosts = r.FromQuery, hosts
	case r.Pattern != "":
		if err := out.compilePattern(r, c); err != nil {
			fault("pattern: %w", err)
		}
	default:
		if len(r.Rules) == 0 && !r.ListenerPort && len(faults) == 0 {
			fault("the redirect has no target: write rules, location, from_query or pattern")
		}
		for i, rule := range r.Rules {
			if rule.Hook != rewrite.AfterLocation {
				fault("rules[%d] has hook %v: only AfterLocation is allowed", i, rule.Hook)
			}
		}
		program, err := c.rules(r.Rules, &c.lastRedirect)
		if err != nil {
			fault("rules: %w%s", err, otherTarget(r.Rules, err))
		}
		out.program = program
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	return out, nil
}

// otherTarget returns a clause that names the kinds of target that can write what rules are refused
// for, or "". Changing such an address until the rules compile would lead somewhere else.
func otherTarget(rules []rewrite.Rule, err error) string {
	const remedy = "write pattern and template in their place, or a fixed location (in Go, the fields Pattern, Template and Location)"
	faults, _ := errors.AsType[rewrite.RuleErrors](err)
	for _, f := range faults {
		if f.Index < 0 {
			continue
		}
		args := rules[f.Index].Action.Args()
		if len(args) == 0 {
			continue
		}
		written := args[len(args)-1]
		path, _, _ := strings.Cut(written, "?")
		switch {
		case strings.Contains(written, "#"):
			return "; rules cannot write a fragment: for one, " + remedy
		case strings.Contains(path, "//"):
			return "; rules cannot write two slashes in a row: to keep them, " + remedy
		}
	}
	return ""
}

func (r *Redirector) compilePattern(from *Redirect, c *compiler) error {
	pricer := regex.Pricer{Limits: regex.Limits(sizes.ForRules(c.opts).Regexp)}
	if len(from.Template) > maxTemplate {
		return fmt.Errorf("its template has %d bytes: at most %d are allowed; write a shorter one", len(from.Template), maxTemplate)
	}
	parsed, err := pricer.Parse(from.Pattern, false)
	if err != nil {
		return err
	}
	price, err := pricer.Price(parsed, 0)
	if err != nil || c.dry {
		return err
	}
	r.allow, r.template = price.CoveredBytes, from.Template
	r.pattern, err = regexp.Compile(from.Pattern)
	return err
}

// Answer returns the status and Location for a request, or status 0 if it is
// not redirected. Errors, including [ErrLocation], match rewrite.ErrRefused.
//
// A computed Location never contains a control byte or starts with "//" or
// "/\", which browsers read as a host. Rules produce an absolute URL if the
// request has a scheme and host. FromQuery and Pattern may also produce an
// absolute path.
func (r *Redirector) Answer(req RedirectRequest) (status int, location string, err error) {
	if r == nil {
		return 0, "", nil
	}
	switch {
	case r.location != "":
		location = r.location
	case r.query != "":
		location, err = r.fromQuery(req.URL)
	case r.pattern != nil:
		location, err = r.fromPattern(req.URL)
	default:
		location, err = r.fromRules(req)
	}
	if err != nil || location == "" {
		return 0, "", err
	}
	status = r.other
	if req.Method == "GET" || req.Method == "HEAD" && !r.onlyGET || req.Method == "" {
		status = r.status
	}
	return status, location, nil
}

func (r *Redirector) fromRules(req RedirectRequest) (string, error) {
	u := req.URL
	if r.listenerPort && req.ListenerPort > 0 && u.Host != "" {
		name, _ := hostname.Split(u.Host)
		u.Host = name + ":" + strconv.Itoa(req.ListenerPort)
	}
	u, err := r.applyRules(u)
	if err != nil {
		return "", err
	}
	if r.listenerPort {
		if name, port := hostname.Split(u.Host); port != "" && port == hostname.DefaultPort(u.Scheme) {
			u.Host = name
		}
	}
	if u.Host != "" && u.Scheme != "" {
		return u.String(), nil
	}
	// Without a scheme there is no absolute URL, only a path of the same host.
	if u.Host != req.URL.Host || !isLocalPath(u.Path) {
		return "", ErrLocation
	}
	return u.Location(), nil
}

// applyRules returns what the rules make of u. Where they change the scheme, they run again without
// the default port of the old one, which tells a port that is left over from one that they set.
func (r *Redirector) applyRules(u rewrite.URL) (rewrite.URL, error) {
	to := u
	_, err := r.program.Apply(rewrite.AfterLocation, &to, nil)
	name, port := hostname.Split(u.Host)
	hasDefaultPort := port != "" && port == hostname.DefaultPort(u.Scheme)
	if err != nil || to.Scheme == u.Scheme || !hasDefaultPort || r.keepsPort {
		return to, err
	}
	u.Host = name
	_, err = r.program.Apply(rewrite.AfterLocation, &u, nil)
	return u, err
}

func (r *Redirector) fromQuery(u rewrite.URL) (string, error) {
	raw, _ := query.Find(u.RawQuery, r.query)
	value := string(query.AppendDecoded(nil, raw))
	return allowed(value, r.hosts.Contains)
}

func (r *Redirector) fromPattern(u rewrite.URL) (string, error) {
	text := u.String()
	searches := r.allow / (len(text) + 1)
	if searches == 0 {
		return "", rewrite.ErrBudget
	}
	normal, path := text, ""
	begin := len(text) - len(u.AppendTarget(nil))
	if strings.Contains(u.Path, "%") {
		path = string(escape.AppendNormal(nil, u.Path, true))
		normal = text[:begin] + path + text[begin+len(u.Path):]
	}
	matches := r.pattern.FindAllStringSubmatchIndex(normal, searches+1)
	switch {
	case matches == nil:
		return "", nil
	case len(matches) > searches:
		return "", rewrite.ErrBudget
	}
	if path != "" {
		toSource(matches, u.Path, begin, len(path))
	}
	location := r.replace(text, matches)
	switch {
	case location == text:
		return "", nil
	case len(location) > maxLocation:
		return "", rewrite.ErrTooLong
	}
	outline := r.replace(hideTarget(text, begin), matches)
	location, err := endHost(location, outline)
	if err != nil {
		return "", err
	}
	return allowed(location, hostname.Check)
}

// replace returns text with the template in place of each match. It stops once the result is
// longer than maxLocation.
func (r *Redirector) replace(text string, matches [][]int) string {
	var out []byte
	at := 0
	for _, m := range matches {
		out = append(out, text[at:m[0]]...)
		out = r.pattern.ExpandString(out, r.template, text, m)
		at = m[1]
		if len(out) > maxLocation {
			return string(out)
		}
	}
	return string(append(out, text[at:]...))
}

// allowed returns a location that a request had a part in, if it is a path of the
// same host, or an http or https URL whose host is acceptable.
func allowed(location string, acceptable func(host string) bool) (string, error) {
	switch {
	case len(location) > maxLocation || checkLocation(location) != nil:
		return "", ErrLocation
	case isLocalPath(location):
		return location, nil
	}
	if to, err := rewrite.Parse(location); err != nil || to.Scheme != "http" && to.Scheme != "https" || !acceptable(to.Host) {
		return "", ErrLocation
	}
	return location, nil
}

// toSource changes matches in a URL whose path is in normal form, at begin and
// of length bytes, to those in the URL with path as it came.
func toSource(matches [][]int, path string, begin, length int) {
	at, normalAt := 0, 0 // a place in path before all that follows
	source := func(n int) int {
		switch {
		case n <= begin:
			return n
		case n >= begin+length:
			return n - length + len(path)
		}
		return begin + escape.Source(path, at, normalAt, n-begin)
	}
	for _, m := range matches {
		first := m[0]
		for i, n := range m {
			m[i] = source(n)
		}
		if begin < first && first < begin+length {
			at, normalAt = m[0]-begin, first-begin
		}
	}
}

// checkLocation reports a byte that no Location may have. Beyond those of a URI
// (RFC 3986) bytes from 0x80 are let through, as browsers do.
func checkLocation(s string) error {
	for i := range len(s) {
		if c := s[i]; c <= ' ' || c == 0x7f {
			return fmt.Errorf("there is a control byte or a space at offset %d: write %%%02X", i, c)
		}
	}
	return nil
}

// checkFixedLocation is checkLocation for a configured one. If the space comes from the syntax
// of a file, as in "/new 302", escaping it would only hide the mistake.
func checkFixedLocation(s string) error {
	err := checkLocation(s)
	if err == nil {
		return nil
	}
	leftover, _ := slip.Path.Leftover(s, func(string) string { return "it" })
	if leftover != nil {
		return errors.New(leftover.Error()) // not a note
	}
	return err
}

// isLocalPath reports whether s is an absolute path, of the same host for every
// browser: "\" is "/" to them, and tabs and newlines are nothing.
func isLocalPath(s string) bool {
	return s != "" && s[0] == '/' && (len(s) == 1 || s[1] != '/' && s[1] != '\\') && !strings.ContainsAny(s, "\t\r\n")
}
