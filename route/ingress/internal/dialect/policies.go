package dialect

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file makes policies of the annotations and ConfigMap keys that are guards or limits.

// A PolicyReader is what the Policy function of a row gets: the annotation's value,
// and access to its options.
type PolicyReader struct {
	Value
	Source ingress.Source
	Owner  any // of the Reader

	// options returns the values that an option has, the winning one first.
	options func(name string) []Value
	config  *Config
	demand  Demand
	used    []string // the keys of the options that were read
	named   []string // and their names
	skipped bool

	anyNamespace bool
}

// Option returns another annotation, or else its value in the ConfigMap or its default.
func (p *PolicyReader) Option(name string) Value {
	values := p.options(name)
	p.named = append(p.named, name)
	for _, v := range values {
		p.used = append(p.used, v.Key)
	}
	return values[0]
}

// Peek is like Option for an annotation that has a meaning of its own.
func (p *PolicyReader) Peek(name string) Value { return p.options(name)[0] }

// Global returns a key of the controller's ConfigMap, unless the caller handles it.
func (p *PolicyReader) Global(key string) Value { return p.config.get(key) }

// HasConfigMap reports whether the controller's ConfigMap is known.
func (p *PolicyReader) HasConfigMap() bool { return p.config != nil }

// Handled reports whether the caller applies the policy itself.
func (p *PolicyReader) Handled() bool { return p.demand.Handled }

// Skip says that the annotation asks for nothing after all.
func (p *PolicyReader) Skip() policy.Spec {
	p.skipped = true
	return nil
}

// Refuse says why the policy cannot be enforced. The first reason counts.
func (p *PolicyReader) Refuse(at rewrite.Origin, format string, args ...any) {
	if p.demand.Err == nil {
		p.demand.ErrAt, p.demand.Err, p.demand.Remedy = at, fmt.Errorf(format, args...), RemedyIn(args)
	}
}

// Decline is like Refuse for a value that is valid, and that this module does not support.
func (p *PolicyReader) Decline(at rewrite.Origin, format string, args ...any) {
	p.Refuse(at, "%w", cause.Unsupportedf(format, args...))
}

// RequireBasic refuses a type of authentication other than basic. Controllers also have digest.
func (p *PolicyReader) RequireBasic(v Value, basic string) {
	const format = "%.64q is unsupported: write %s"
	if v.Text == "digest" {
		p.Decline(v.Origin(), format, v.Text, basic)
	} else if v.Text != basic {
		p.Refuse(v.Origin(), format, v.Text, basic)
	}
}

// Check validates spec after the option v has been applied, so that an error gets
// the position of v.
func (p *PolicyReader) Check(v Value, spec policy.Spec) {
	if err := spec.Validate(); err != nil {
		p.Refuse(v.Origin(), "%w", err)
	}
}

// Networks parses a comma-separated list.
func (p *PolicyReader) Networks(v Value) (list policy.Networks) {
	for at, item := range v.Items(",") {
		if err := list.Add(item); err != nil {
			p.Refuse(at, "%w", err)
			break
		}
	}
	return list
}

// Number parses an integer that has no unit, and returns fallback if v is empty.
func (p *PolicyReader) Number(v Value, fallback int) int {
	if v.Text == "" {
		return fallback
	}
	return p.integer(v, "an integer")
}

// Amount parses the value of a limit. want says what to write instead of an invalid one, and has to
// name the unit.
func (p *PolicyReader) Amount(want string) int { return p.integer(p.Value, want) }

func (p *PolicyReader) integer(v Value, want string) int {
	n, err := strconv.ParseInt(v.Text, 10, 32)
	if err != nil {
		p.Refuse(v.Origin(), "%.64q is not a valid number: write %s", v.Text, want)
	}
	return int(n)
}

// Secret parses a name, which may have a namespace. Only the ConfigMap may name
// another namespace than the object's own.
func (p *PolicyReader) Secret(v Value) policy.Secret {
	namespace, name, qualified := strings.Cut(v.Text, "/")
	switch {
	case !v.Set:
		p.Refuse(p.Origin(), "there are no users: name their Secret in %s", v.Name)
	case !qualified:
		namespace, name = p.Source.Namespace, v.Text
	case namespace != p.Source.Namespace && !p.anyNamespace && !strings.HasPrefix(v.Key, ConfigPrefix):
		p.Refuse(v.Origin(), "%.128q %w: copy the Secret to %s", v.Text, cause.ErrNamespace, p.Source.Namespace)
	}
	return policy.Secret{Namespace: namespace, Name: name}
}

// Scope returns a name for the counters of a limit that all paths of the object share.
func (p *PolicyReader) Scope() string { return p.Source.Object().String() + " " + p.Name }

// A PolicyFunc makes the policy of an annotation that is in force. It returns nil if
// package policy has no model for the value.
type PolicyFunc func(*PolicyReader) policy.Spec

// Unless returns the function for an older annotation, which the newer one replaces
// if both are set.
func Unless(newer string, read PolicyFunc) PolicyFunc {
	return func(p *PolicyReader) policy.Spec {
		if v := p.Peek(newer); v.Set && strings.HasPrefix(v.Key, ConfigPrefix) == strings.HasPrefix(p.Key, ConfigPrefix) {
			return p.Skip()
		}
		return read(p)
	}
}

// restricts reports whether a value of row, which is not an option, keeps clients out
// or limits them.
func (t *Table[S]) restricts(row *Row[S], text string) bool {
	switch row.Class {
	case class.Snippet:
		return slices.ContainsFunc(guards[t.keysOf[t.byName[row.Name]][0]], func(g guard) bool { return !g.row.isOff(text) })
	case class.Answer:
		return row.Read == nil && !row.isOff(text)
	case class.Guard, class.Limit:
		return !row.isOff(text)
	}
	return false
}

// offerAll offers the guards and limits among the annotations, whose keys are sorted.
// It returns the keys about which nothing more is to be said.
func (r *Reader[S]) offerAll(on Scope, keys []string, annotations map[string]string) (settled []string) {
	t := r.Table
	var list []found
	for _, key := range keys {
		s, name, ok := t.lookup(key)
		if !ok {
			continue
		}
		row := &t.Rows[s.row]
		isOption, inScope := row.With != "", row.On&on != 0
		if isOption || !inScope {
			continue
		}
		text := strings.TrimSpace(annotations[key])
		if t.restricts(row, text) && !t.isDisabled(row, annotations) {
			v := Value{Key: key, Name: name, Class: row.Class, Set: true, Raw: annotations[key], Text: text}
			list = append(list, found{Value: v, spelling: s})
		}
	}
	// Rows with a model come first, because their options can be guards on their own.
	order := func(f found) int {
		if t.Rows[f.row].Policy == nil {
			return len(t.Rows) + f.row
		}
		return f.row
	}
	slices.SortFunc(list, func(a, b found) int { return cmp.Or(order(a)-order(b), a.rank-b.rank) })
	var seen []string
	for _, f := range list {
		switch row, handled := &t.Rows[f.row], r.isHandled(f.Key, f.Name); {
		case slices.Contains(seen, f.Key):
		case row.Read != nil && !handled:
			r.suspect(f.Value)
		default:
			used, ok := r.offer(row, f.Value, handled, annotations)
			seen = append(seen, used...)
			if ok && !handled {
				settled = append(settled, used...)
			}
		}
	}
	return settled
}

// suspect keeps a snippet for the entries that it may close.
func (r *Report) suspect(v Value) {
	if v.Class == class.Snippet {
		r.snippets = append(slices.Clip(r.snippets), policy.Policy{Spec: &policy.Opaque{Name: v.Name, Value: redact(v.Text)}, Origin: v.Key})
	}
}

// offer offers the policy of one value, as [Report.Offer] does. It also returns the
// keys that went into the policy.
func (r *Reader[S]) offer(row *Row[S], v Value, handled bool, annotations map[string]string) (used []string, settled bool) {
	p := &PolicyReader{
		Value:        v,
		Source:       r.Source,
		Owner:        r.Owner,
		anyNamespace: r.AnyNamespace,
		config:       r.config,
		used:         r.Table.keys(row.Name, row.Aliases),
	}
	written := func(v Value) string { return WithReferents(r.cluster, r.Source.Namespace, v.Name, v.Text) }
	p.demand = Demand{Written: policy.Opaque{Name: v.Name, Value: written(v), Limit: v.Class == class.Limit}, At: v.Origin(), Handled: handled}
	p.options = func(name string) []Value { return r.options(p, name, annotations) }
	if row.Policy != nil {
		p.demand.Spec = row.Policy(p)
	}
	if p.skipped {
		return p.used, handled || enforces(r.cluster)
	}
	for i := range r.Table.Rows {
		if option := &r.Table.Rows[i]; option.configures(row) || slices.Contains(p.named, option.Name) {
			if v := p.Peek(option.Name); v.Set {
				p.demand.Written.Value += "; " + v.Name + ": " + written(v)
			}
		}
	}
	return p.used, r.Offer(r.cluster, r.Table.codeOf(v.Class), p.demand)
}

// configures reports whether row is an option of main, or its snippet, as
// modsecurity-snippet is that of enable-modsecurity.
func (row *Row[S]) configures(main *Row[S]) bool {
	feature, isSnippet := strings.CutSuffix(row.Name, "-snippet")
	return row.With != "" && row.With == main.Name || isSnippet && main.Name == "enable-"+feature
}

// globalPrefix begins the keys of a ConfigMap that have the meaning of an annotation,
// but options of their own.
const globalPrefix = "global-"

// options returns the values of an option of p, in order of precedence. The last one
// is its default.
func (r *Reader[S]) options(p *PolicyReader, name string, annotations map[string]string) (values []Value) {
	t := r.Table
	row := &t.Rows[t.byName[name]]
	keys := t.keysOf[t.byName[name]]
	switch {
	case r.Handles(name) && !p.demand.Handled:
	case strings.HasPrefix(p.Name, globalPrefix):
		values = append(values, r.config.get(globalPrefix+name))
	case strings.HasPrefix(p.Key, ConfigPrefix) && t.globals[p.Name] != "":
		values = append(values, r.config.get(name))
	default:
		for _, from := range []map[string]string{annotations, r.ofIngress} {
			for _, key := range keys {
				if raw := from[key]; raw != "" {
					values = append(values, valueOf(key, name, raw))
				}
			}
		}
		if row.On&ConfigMap != 0 {
			values = append(values, r.config.get(name))
		}
		for _, service := range r.ofServices {
			if !r.readsService && row.With != "" && row.On&Service != 0 && t.has(name, service) {
				p.Decline(p.Origin(), "a Service changes its option %s, which is unsupported: put both annotations on the same object", name)
			}
		}
	}
	return append(slices.DeleteFunc(values, func(v Value) bool { return !v.Set }), t.absent(t.byName[name]))
}

// valueOf returns a value of no particular type, which is set unless it is blank.
func valueOf(key, name, raw string) Value {
	text := strings.TrimSpace(raw)
	return Value{Key: key, Name: name, Set: text != "", Raw: raw, Text: text}
}

// ReadClientCertificate is the function of auth-tls-secret, which ingress-nginx and
// haproxy-ingress share.
func ReadClientCertificate(p *PolicyReader) *policy.ClientCertificate {
	return &policy.ClientCertificate{CA: []policy.Secret{p.Secret(p.Value)}, Optional: p.Option("auth-tls-verify-client").Text == "optional"}
}

// RefuseProxyProtocol refuses source ranges if a key of the ConfigMap turns the PROXY
// protocol on. Applied to the load balancer's address, they could admit everyone.
func (p *PolicyReader) RefuseProxyProtocol(key string) {
	if v := p.Global(key); !p.demand.Handled && !(&Row[any]{Type: Bool}).isOff(v.Text) {
		p.Refuse(v.Origin(), "source ranges need the client's address from the PROXY protocol: enforce them in the load balancer instead, or %v; "+WithoutProxyProtocol, Handle(""))
	}
}
