package ingress

// What of an entry is compiled, and all that can be wrong with it.

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

// entry compiles e, or says all that is wrong with it but for its Pattern and
// its conditions, which package route judges.
func (c *compiler) entry(e *Entry) (Compiled, error) {
	c.backend, c.faults = -1, nil
	c.out = Compiled{Program: c.program("rules", e.Rules, rewrite.BeforeLocation, rewrite.AfterLocation)}
	for i := range e.Backends {
		if !e.hasLoneBackend() {
			c.backend = i
		}
		if program := c.judge(&e.Backends[i]); !c.dry {
			c.out.Forward = append(c.out.Forward, program)
		}
	}
	c.backend = -1
	if e.Redirect != nil {
		var err error
		c.out.Redirect, err = c.redirect(e.Redirect)
		c.check("redirect", err)
		if err == nil {
			c.out.Redirect.keepsPort = controllers.IsSourceKind(e.Source.Kind) // a dialect says with rules what its controller drops
		}
	}
	c.checkPolicies(e)
	c.checkSettings(entrySettings, e)
	return c.out, errors.Join(c.faults...)
}

// A compiler compiles entries, one at a time.
type compiler struct {
	opts    *rewrite.Options
	dry     bool // only validate: what is returned beside the error is of no use
	backend int  // the item of backends whose keys are judged, or -1 for those of the entry
	faults  []error
	out     Compiled

	lastRewrite, lastRedirect memo
	policies                  map[*CORS]*corsPolicy // those that are valid
}

// fault adds a fault in a key. Messages name the keys of a file and not the fields of Entry,
// because a programmer can tell the field from the key, and the author of a file knows no fields.
func (c *compiler) fault(key, format string, args ...any) {
	if c.backend >= 0 {
		key = jsonread.Join(item("backends", c.backend), key)
	}
	c.faults = append(c.faults, &jsonread.Error{Path: key, Err: fmt.Errorf(format, args...)})
}

// check adds a fault in a key, unless err is nil.
func (c *compiler) check(key string, err error) {
	if err != nil {
		c.fault(key, "%w", err)
	}
}

// item returns the key of an item of a list.
func item(list string, i int) string { return list + "[" + strconv.Itoa(i) + "]" }

// program compiles the rules in a key, which may be those of hooks. It returns nil if there are none.
func (c *compiler) program(key string, rules []rewrite.Rule, hooks ...rewrite.Hook) *rewrite.Program {
	if len(rules) == 0 {
		return nil
	}
	for i, r := range rules {
		if !slices.Contains(hooks, r.Hook) {
			c.fault(item(key, i), "the hook is %v: write hook: %s", r.Hook, oneOf(hooks))
		}
	}
	p, err := c.rules(rules, &c.lastRewrite)
	if err != nil {
		faults, _ := errors.AsType[rewrite.RuleErrors](err)
		for _, f := range faults {
			if errors.Is(f.Err, rewrite.ErrNoAllowedHosts) {
				f.Err = noAllowedHosts{}
			}
		}
		c.check(key, err)
	}
	return p
}

// noAllowedHosts is rewrite.ErrNoAllowedHosts for a caller whose options are in a Cluster.
type noAllowedHosts struct{}

func (noAllowedHosts) Unwrap() error { return rewrite.ErrNoAllowedHosts }

func (noAllowedHosts) Error() string {
	return "lets the request choose the host: " + Suggest(OptionAllowedHosts).String()
}

// A memo is the last rules that were compiled for one purpose. Neighbouring
// entries often have the same: the paths of an Ingress, and redirects to https.
type memo struct {
	rules   []rewrite.Rule
	program *rewrite.Program
}

// rules compiles rules, unless they are those of last.
func (c *compiler) rules(rules []rewrite.Rule, last *memo) (program *rewrite.Program, err error) {
	switch {
	case len(rules) > 0 && slices.EqualFunc(rules, last.rules, equalRules):
		return last.program, nil
	case c.dry:
		err = rewrite.Validate(rules, c.opts)
	default:
		program, err = rewrite.Compile(rules, c.opts)
	}
	if err == nil {
		*last = memo{append(last.rules[:0], rules...), program}
	}
	return program, err
}

func equalRules(a, b rewrite.Rule) bool {
	return a.Hook == b.Hook && a.Order == b.Order && a.Origin == b.Origin && a.Action.Equal(b.Action)
}

func (c *compiler) mappings(e *Entry) {
	var err error
	switch {
	case len(e.Back) == 0:
	case c.dry:
		err = rewrite.ValidateMappings(e.Back, c.opts)
	default:
		c.out.Back, err = rewrite.CompileMappings(e.Back, c.opts)
	}
	c.check("back", err)
}

func (c *compiler) checkBodyLimit(e *Entry) {
	if e.MaxBodySize < -1 {
		c.fault("max_body_size", "%d is not a size: write a number of bytes, 0 for no limit of its own or -1 for unlimited", e.MaxBodySize)
	}
}

func (c *compiler) checkHSTS(e *Entry) {
	if e.HSTS != "" {
		c.check("hsts", token.CheckField("Strict-Transport-Security", e.HSTS))
	}
}

// judge judges a backend and returns the program of its rules.
func (c *compiler) judge(b *Backend) *rewrite.Program {
	program := c.program("forward_rules", b.Rules, rewrite.Forward)
	switch {
	case b.Upstream == "" && len(b.Addresses) == 0 && !b.Invalid:
		c.fault("upstream", "it is missing: write host:port, or list addresses")
	case b.Upstream != "" && !slices.Contains(b.Addresses, b.Upstream): // or it is judged with them
		c.check("upstream", checkAddress(b.Upstream))
	}
	if s := b.InvalidStatus; s != 0 && (s < 400 || s > 599) {
		c.fault("invalid_status", "%d is not the status of an error: write 400 to 599", s)
	}
	table := backendSettings()
	c.checkSettings(table[:], b)
	if b.Weight > MaxWeight {
		c.fault("weight", "%d is too large: write at most %d", b.Weight, MaxWeight)
	}
	return program
}

func (c *compiler) checkTLS(b *Backend) {
	if name, port := hostname.Split(b.SNI); b.SNI != "" && (port != "" || !hostname.Check(name)) {
		c.fault("server_sni", "%.64q is not valid: write the name of a host", b.SNI)
	}
	if strings.ContainsFunc(b.CASecret, func(r rune) bool { return !isNameRune(r) }) {
		c.fault("server_ca_secret", "%.64q is not valid: write the name of a Secret", b.CASecret)
	}
	if b.Scheme != "" && b.Scheme != "http" && b.Scheme != "https" {
		c.fault("scheme", "%.64q is unknown: write http or https", b.Scheme)
	}
	if b.Verify != nil && b.Scheme != "https" {
		c.fault("server_verify", "the connection has no TLS: write scheme: https")
	}
	if b.Verify != nil && b.SkipVerify {
		c.fault("server_verify", "server_skip_verify excludes it: write one of them")
	}
}

func (c *compiler) checkProtocol(b *Backend) {
	if !slices.Contains([]Protocol{"", HTTP1, HTTP2, GRPC}, b.Protocol) {
		c.fault("protocol", "%.64q is unknown: write http1, http2 or grpc", b.Protocol)
	}
}

func (c *compiler) checkFallback(b *Backend) {
	if b.Fallback != nil {
		c.checkSecondary("fallback", b.Fallback)
	}
}

// The keys of header operations.
const (
	requestHeaders  = "request_headers"
	responseHeaders = "response_headers"
)

// headers judges the operations in a key.
func (c *compiler) headers(key string, ops []HeaderOp) {
	for i, h := range ops {
		if err := h.check(); err != nil {
			c.check(item(key, i), err)
		} else if key == requestHeaders && strings.EqualFold(h.Name, "Host") {
			c.fault(item(key, i), "a request has one Host: set it by a rule")
		}
	}
}

// oneOf lists hooks for a message.
func oneOf(hooks []rewrite.Hook) string {
	names := make([]string, len(hooks))
	for i, h := range hooks {
		names[i] = h.String()
	}
	return strings.Join(names, " or ")
}

// isNameRune reports whether names of objects may have r, with the namespace in
// front.
func isNameRune(r rune) bool {
	return 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' || strings.ContainsRune("-._/", r)
}

// check reports what is wrong with a header operation.
func (h HeaderOp) check() error {
	if h.Op < SetHeader || h.Op > RemoveHeader {
		return fmt.Errorf("unknown operation %v: write set, add or remove", h.Op)
	}
	if h.Op == RemoveHeader && h.Value != "" {
		return fmt.Errorf("%.64q is removed whatever its value is: leave the value out", h.Name)
	}
	return token.CheckField(h.Name, h.Value)
}
