package ingress

// The JSON of an Entry: dekube's keys for what they can say, ours for the rest.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/policy"
)

type entryJSON struct {
	Source   sourceJSON      `json:"source,omitzero"`
	Role     *roleName       `json:"role,omitempty"` // absent: see Entry.storedRole
	Host     string          `json:"host"`
	Path     string          `json:"path"`
	PathType pathType        `json:"path_type,omitzero"`
	Priority int             `json:"priority,omitempty"`
	When     *conditionsJSON `json:"when,omitempty"`

	backendJSONFields                // of a lone backend
	Backends          []backendEntry `json:"backends,omitempty"`
	Redirect          *redirectJSON  `json:"redirect,omitempty"`

	StripPrefix     string         `json:"strip_prefix,omitempty"`
	Rules           []rewrite.Rule `json:"rules,omitempty"`
	RequestHeaders  headerOps      `json:"request_headers,omitempty"`
	ResponseHeaders headerOps      `json:"response_headers,omitempty"`
	MaxBodySize     size           `json:"max_body_size,omitzero"`
	Back            []mappingJSON  `json:"back,omitempty"`

	ExtraDirectives   []string         `json:"extra_directives,omitempty"`
	Timeouts          Timeouts         `json:"timeouts,omitzero"`
	Retry             *Retry           `json:"retry,omitempty"`
	Affinity          *Affinity        `json:"affinity,omitempty"`
	CORS              *CORS            `json:"cors,omitempty"`
	Policies          policy.List      `json:"policies,omitempty" read:"once"`
	Closed            Code             `json:"closed,omitempty"`
	Response          *Response        `json:"response,omitempty"`
	RequestTemplates  []HeaderTemplate `json:"request_templates,omitempty"`
	ResponseTemplates []HeaderTemplate `json:"response_templates,omitempty"`
	Verbatim          Verbatim         `json:"verbatim,omitzero"`
	SendPrefix        bool             `json:"send_prefix,omitempty"`
	BufferRequest     bool             `json:"buffer_request,omitempty"`
	HSTS              string           `json:"hsts,omitempty"`
	Compression       []Compression    `json:"compression,omitempty"`
	Defaults          []string         `json:"defaults,omitempty"`

	ErrorPages []errorPageJSON `json:"error_pages,omitempty"`
	Mirrors    []mirrorJSON    `json:"mirrors,omitempty"`
}

type errorPageJSON struct {
	To backendEntry `json:"backend"`
	ErrorPage
}

type mirrorJSON struct {
	To backendEntry `json:"backend"`
	Mirror
}

type backendJSONFields struct {
	Service   *serviceJSON   `json:"service,omitempty"`
	Upstream  string         `json:"upstream,omitempty"`
	Addresses []string       `json:"addresses,omitempty"`
	Scheme    string         `json:"scheme,omitempty"`
	Protocol  Protocol       `json:"protocol,omitempty"`
	CASecret  string         `json:"server_ca_secret,omitempty"`
	SNI       string         `json:"server_sni,omitempty"`
	Verify    *Verification  `json:"server_verify,omitempty"`
	Rules     []rewrite.Rule `json:"forward_rules,omitempty"`

	SkipVerify      bool          `json:"server_skip_verify,omitempty"`
	Balance         *Balance      `json:"balance,omitempty"`
	Fallback        *backendEntry `json:"fallback,omitempty"`
	BackendDefaults []string      `json:"backend_defaults,omitempty"`
}

type backendEntry struct {
	backendJSONFields
	Weight          *uint32   `json:"weight"` // absent: 1
	Invalid         bool      `json:"invalid,omitempty"`
	InvalidStatus   int       `json:"invalid_status,omitempty"`
	RequestHeaders  headerOps `json:"request_headers,omitempty"`
	ResponseHeaders headerOps `json:"response_headers,omitempty"`
}

type serviceJSON struct {
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Port      int    `json:"port,omitempty"`
	PortName  string `json:"port_name,omitempty"`
}

type redirectJSON struct {
	Status       int            `json:"status,omitempty"`
	StatusOther  int            `json:"status_other,omitempty"`
	Rules        []rewrite.Rule `json:"rules,omitempty"`
	ListenerPort bool           `json:"listener_port,omitempty"`
	Location     string         `json:"location,omitempty"`
	FromQuery    string         `json:"from_query,omitempty"`
	Hosts        []string       `json:"hosts,omitempty"`
	Pattern      string         `json:"pattern,omitempty"`
	Template     string         `json:"template,omitempty"`
	OnlyGET      bool           `json:"only_get,omitempty"`
}

type mappingJSON struct {
	Kind rewrite.MappingKind `json:"kind"`
	From string              `json:"from"`
	To   string              `json:"to"`
}

type sourceJSON struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	Rule      int    `json:"rule"`
	Path      int    `json:"path"`
	Part      string `json:"part,omitempty"`
}

type conditionsJSON struct {
	Scheme  string          `json:"scheme,omitempty"`
	Methods []string        `json:"methods,omitempty"`
	Headers []conditionJSON `json:"headers,omitempty"`
	Cookies []conditionJSON `json:"cookies,omitempty"`
	Query   []conditionJSON `json:"query,omitempty"`
}

type conditionJSON struct {
	Name  string   `json:"name"`
	Test  testName `json:"test,omitzero"`
	Value string   `json:"value,omitempty"`
}

// MarshalJSON writes e as an item of a file of entries. It uses the short keys where they
// suffice, such as upstream for a lone backend and strip_prefix for a lone rule that trims a
// prefix. Those are the keys that dekube has too; see the package's overview. An empty Scheme
// is written as http, and rule Origins are omitted.
//
// An enforcer cannot be stored, so an entry with a guard that is not handled is
// written as a closed entry, which no enforcer opens again.
func (e Entry) MarshalJSON() ([]byte, error) {
	e.closeForStorage()
	out := entryJSON{
		Source: sourceJSON(e.Source),
		Host:   e.Pattern.Host, Path: e.Pattern.Path, PathType: pathType(e.Pattern.Type), Priority: e.Pattern.Priority,
		Redirect: (*redirectJSON)(e.Redirect), RequestHeaders: e.RequestHeaders, ResponseHeaders: e.ResponseHeaders,
		MaxBodySize: size(e.MaxBodySize),

		ExtraDirectives:   e.ExtraDirectives,
		Timeouts:          e.Timeouts,
		Retry:             e.Retry,
		Affinity:          e.Affinity,
		CORS:              e.CORS,
		Policies:          e.Policies,
		Closed:            e.Closed,
		Response:          e.Response,
		RequestTemplates:  e.RequestTemplates,
		ResponseTemplates: e.ResponseTemplates,
		Verbatim:          e.Verbatim,
		SendPrefix:        e.SendPrefix,
		BufferRequest:     e.BufferRequest,
		HSTS:              e.HSTS,
		Compression:       e.Compression,
		Defaults:          e.Defaults,
	}
	// NoRole is written only where a reader would otherwise take another role from the Source.
	if e.Role != NoRole || e.storedRole() != NoRole {
		out.Role = new(roleName(e.Role))
	}
	for _, p := range e.ErrorPages {
		out.ErrorPages = append(out.ErrorPages, errorPageJSON{p.Backend.entry(), p})
	}
	for _, m := range e.Mirrors {
		out.Mirrors = append(out.Mirrors, mirrorJSON{m.Backend.entry(), m})
	}
	for _, m := range e.Back {
		out.Back = append(out.Back, mappingJSON(m))
	}
	if w := (conditionsJSON{
		e.When.Scheme, e.When.Methods, conditionsTo(e.When.Headers), conditionsTo(e.When.Cookies), conditionsTo(e.When.Query),
	}); w.Scheme != "" || len(w.Methods)+len(w.Headers)+len(w.Cookies)+len(w.Query) > 0 {
		out.When = &w
	}
	if e.hasLoneBackend() {
		out.backendJSONFields = e.Backends[0].fields()
	} else {
		for i := range e.Backends {
			out.Backends = append(out.Backends, e.Backends[i].entry())
		}
	}
	if prefix, ok := e.StripPrefix(); ok && len(e.Rules) == 1 && e.Rules[0].Order == 0 && prefix != "" {
		out.StripPrefix = prefix
	} else {
		out.Rules = e.Rules
	}
	return json.Marshal(out)
}

// hasLoneBackend reports whether the keys of e's backend can stand among those of e.
func (e *Entry) hasLoneBackend() bool {
	if len(e.Backends) != 1 {
		return false
	}
	b := &e.Backends[0]
	isNamed := b.Upstream != "" || len(b.Addresses) > 0 || b.Service != (Service{})
	return isNamed && b.Weight == 1 && !b.Invalid && len(b.RequestHeaders)+len(b.ResponseHeaders) == 0
}

func (b *Backend) entry() backendEntry {
	return backendEntry{b.fields(), &b.Weight, b.Invalid, b.InvalidStatus, b.RequestHeaders, b.ResponseHeaders}
}

func (in *backendEntry) backend() Backend {
	b := in.backendJSONFields.backend()
	b.Weight, b.Invalid, b.InvalidStatus = 1, in.Invalid, in.InvalidStatus
	b.RequestHeaders, b.ResponseHeaders = in.RequestHeaders, in.ResponseHeaders
	if in.Weight != nil {
		b.Weight = *in.Weight
	}
	return b
}

func (b *Backend) fields() backendJSONFields {
	f := backendJSONFields{
		Upstream:        b.Upstream,
		Addresses:       b.Addresses,
		Scheme:          b.Scheme,
		Protocol:        b.Protocol,
		CASecret:        b.CASecret,
		SNI:             b.SNI,
		Verify:          b.Verify,
		SkipVerify:      b.SkipVerify,
		Rules:           b.Rules,
		Balance:         b.Balance,
		BackendDefaults: b.Defaults,
	}
	if b.Fallback != nil {
		fallback := *b.Fallback
		fallback.Fallback = nil // it would be invalid, and could be a cycle
		f.Fallback = new(fallback.entry())
	}
	if f.Scheme == "" {
		f.Scheme = "http"
	}
	if b.Service != (Service{}) {
		s := serviceJSON(b.Service)
		f.Service = &s
	}
	return f
}

func (f *backendJSONFields) backend() Backend {
	b := Backend{
		Upstream:   f.Upstream,
		Addresses:  f.Addresses,
		Scheme:     f.Scheme,
		Protocol:   f.Protocol,
		CASecret:   f.CASecret,
		SNI:        f.SNI,
		Verify:     f.Verify,
		SkipVerify: f.SkipVerify,
		Rules:      f.Rules,
		Balance:    f.Balance,
		Defaults:   f.BackendDefaults,
	}
	b.nameAfterAddresses()
	if f.Fallback != nil {
		b.Fallback = new(f.Fallback.backend())
	}
	if f.Service != nil {
		b.Service = Service(*f.Service)
	}
	return b
}

// UnmarshalJSON reads an item of a file of entries, such as MarshalJSON writes.
// strip_prefix becomes a leading TrimPathPrefix rule, weights default to 1, and
// unknown keys are errors. It replaces all of e, or nothing on error.
//
// An entry with a guard that is not handled is read as a closed entry, with [CodeUnenforced].
// [Build] opens it if each of its guards has an enforcer or is handled by then, unless it has a
// BeforeLocation rule, which could lead past them. A backend that the file marks as invalid stays
// so, and so does an entry that the file says is closed.
func (e *Entry) UnmarshalJSON(data []byte) error {
	err := e.readJSON(data)
	if err == nil {
		return nil
	}
	// A decoder of a list does not say which item has failed.
	v, _ := jsonread.Parse(string(data))
	if place := v.Get("host").Text() + v.Get("path").Text(); place != "" {
		return fmt.Errorf("entry: %w (in the entry for %.128q)", err, place)
	}
	return fmt.Errorf("entry: %w", err)
}

func (e *Entry) readJSON(data []byte) error {
	var in entryJSON
	if err := jsonread.UnmarshalStrict(data, &in); err != nil {
		return err
	}
	out := Entry{
		Source:            Source(in.Source),
		Pattern:           route.Pattern{Host: in.Host, Path: in.Path, Type: route.PathType(in.PathType), Priority: in.Priority},
		Redirect:          (*Redirect)(in.Redirect),
		Rules:             in.Rules,
		RequestHeaders:    in.RequestHeaders,
		ResponseHeaders:   in.ResponseHeaders,
		MaxBodySize:       int64(in.MaxBodySize),
		ExtraDirectives:   in.ExtraDirectives,
		Timeouts:          in.Timeouts,
		Retry:             in.Retry,
		Affinity:          in.Affinity,
		CORS:              in.CORS,
		Policies:          in.Policies,
		Closed:            in.Closed,
		Response:          in.Response,
		RequestTemplates:  in.RequestTemplates,
		ResponseTemplates: in.ResponseTemplates,
		Verbatim:          in.Verbatim,
		SendPrefix:        in.SendPrefix,
		BufferRequest:     in.BufferRequest,
		HSTS:              in.HSTS,
		Compression:       in.Compression,
		Defaults:          in.Defaults,
	}
	out.Role = out.storedRole()
	if in.Role != nil {
		out.Role = Role(*in.Role)
	}
	for _, p := range in.ErrorPages {
		p.Backend = p.To.backend()
		out.ErrorPages = append(out.ErrorPages, p.ErrorPage)
	}
	for _, m := range in.Mirrors {
		m.Backend = m.To.backend()
		out.Mirrors = append(out.Mirrors, m.Mirror)
	}
	for _, m := range in.Back {
		out.Back = append(out.Back, rewrite.Mapping(m))
	}
	if w := in.When; w != nil {
		out.When = route.Conditions{
			Scheme: w.Scheme, Methods: w.Methods,
			Headers: conditionsFrom(w.Headers), Cookies: conditionsFrom(w.Cookies), Query: conditionsFrom(w.Query),
		}
	}
	lone := in.Upstream != "" || len(in.Addresses) > 0 || in.Service != nil
	switch {
	case in.Addresses != nil && len(in.Addresses) == 0:
		return errors.New("addresses is empty: list at least one as host:port")
	case len(in.Addresses) > 0 && len(in.Backends) > 0:
		return errors.New("addresses and backends exclude each other: write the addresses in an item of backends")
	case lone && len(in.Backends) > 0:
		return errors.New("upstream and backends exclude each other: write one")
	case !lone && (in.Scheme != "" || in.Protocol != "" || in.CASecret != "" || in.SNI != "" || len(in.backendJSONFields.Rules) > 0):
		return errors.New("protocol, scheme, server_ca_secret, server_sni and forward_rules require an upstream or addresses: write them side by side")
	case !lone && in.Verify != nil:
		return errors.New("server_verify requires an upstream or addresses: write them side by side")
	case !lone && (in.SkipVerify || in.Balance != nil || in.Fallback != nil || len(in.BackendDefaults) > 0):
		return errors.New("server_skip_verify, balance, fallback and backend_defaults require an upstream or addresses: write them side by side")
	case lone:
		b := in.backend()
		b.Weight = 1
		out.Backends = []Backend{b}
	}
	for i := range in.Backends {
		out.Backends = append(out.Backends, in.Backends[i].backend())
	}
	if in.StripPrefix != "" {
		out.Rules = append([]rewrite.Rule{{Action: rewrite.TrimPathPrefix(in.StripPrefix), Origin: rewrite.Origin{Key: "strip_prefix"}}}, out.Rules...)
	}
	out.closeForStorage()
	*e = out
	return nil
}

func conditionsTo(list []route.Condition) []conditionJSON {
	var out []conditionJSON
	for _, c := range list {
		out = append(out, conditionJSON{c.Name, testName(c.Test), c.Value})
	}
	return out
}

func conditionsFrom(list []conditionJSON) []route.Condition {
	var out []route.Condition
	for _, c := range list {
		out = append(out, route.Condition{Name: c.Name, Test: route.Test(c.Test), Value: c.Value})
	}
	return out
}

// A named value is written as its Go name.
type (
	pathType route.PathType
	testName route.Test
	roleName Role
)

func (t pathType) MarshalText() ([]byte, error) { return []byte(route.PathType(t).String()), nil }

func (t *pathType) UnmarshalText(text []byte) error {
	return unmarshalName(t, text, route.Prefix, route.Exact, route.TextPrefix, route.Regex, route.RegexFirst, route.Template)
}

func (t testName) MarshalText() ([]byte, error) { return []byte(route.Test(t).String()), nil }

func (t *testName) UnmarshalText(text []byte) error {
	return unmarshalName(t, text, route.Equals, route.BeginsWith, route.Matches, route.Present, route.Absent,
		route.NotEquals, route.NotBeginsWith, route.NotMatches)
}

func (r roleName) MarshalText() ([]byte, error) { return []byte(Role(r).String()), nil }

func (r *roleName) UnmarshalText(text []byte) error {
	return unmarshalName(r, text, NoRole, RoleAppRoot, RoleUpgrade, RoleOtherPort, RoleRejected, RoleOverBudget)
}

func unmarshalName[D ~int8, S interface {
	~int8
	String() string
}](dst *D, text []byte, all ...S) error {
	names := make([]string, len(all))
	for i, v := range all {
		names[i] = v.String()
		if names[i] == string(text) {
			*dst = D(v)
			return nil
		}
	}
	return fmt.Errorf("%.64q is unknown: write one of %s", text, strings.Join(names, ", "))
}

// A size is written as the shortest text that ParseSize reads, or -1.
type size int64

func (s size) MarshalText() ([]byte, error) { return []byte(formatSize(int64(s))), nil }

func (s *size) UnmarshalJSON(data []byte) error {
	v := jsonread.Value{Raw: string(data)} // validated as part of the entry
	if v.Raw == "null" || v.Raw == `""` {
		return nil
	}
	text := cmp.Or(v.Text(), v.Raw)
	if text == "-1" {
		*s = -1
		return nil
	}
	n, err := ParseSize(text)
	*s = size(n)
	return err
}
