package dialect

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file records policies and offers them to the caller's enforcer. That happens while
// they are read, because a closed Ingress adds no redirects, aliases or canaries to its host.
// The enforcer then stays in the entry, so that no reload can separate a route from its guard.

// A Demand is a guard or a limit as a dialect has read it.
type Demand struct {
	// Written is what gets recorded if there is no valid Spec.
	Written policy.Opaque
	Spec    policy.Spec // nil if package policy has no model for it
	Err     error       // why Spec does not do all that was asked for
	At      rewrite.Origin
	ErrAt   rewrite.Origin  // zero if Err is about At
	Remedy  *ingress.Remedy // the one that Err names, if any
	Handled bool
}

// Offer records a policy for the entries of r, and offers it to c.Enforce. It reports
// whether that settles the matter: the policy is handled, or enforced, or a problem
// with the given code says why it cannot be. Otherwise the caller has to report it
// as unsupported.
func (r *Report) Offer(c *ingress.Cluster, code ingress.Code, d Demand) (settled bool) {
	if d.Spec != nil && d.Err == nil {
		d.Err = d.Spec.Validate()
	}
	p := policy.Policy{Spec: d.Spec, Origin: d.At.Key, Handled: d.Handled}
	offered := !d.Handled && enforces(c)
	if d.Spec == nil || d.Err != nil {
		d.Written.Value = redact(d.Written.Value)
		p.Spec = &d.Written
	} else if offered {
		p.Enforcer, d.Err = c.Enforce(d.Spec, c)
		if p.Enforcer != nil && cause.IsPartial(d.Err) {
			r.Warn(code, d.At, "%v", d.Err).Nature = ingress.Mistake
			d.Err = nil
		}
	}
	if failed := offered && d.Err != nil; failed {
		kind := class.Guard
		if d.Written.Limit {
			kind = class.Limit
		}
		problem := r.Fail(kind, code, cmp.Or(d.ErrAt, d.At), "%v", d.Err)
		if !errors.Is(d.Err, errors.ErrUnsupported) { // whatever the code is, the policy as such is supported
			problem.Nature = ingress.Mistake
		}
		Advise(problem, d.Remedy)
		p.Enforcer, settled = nil, true
	}
	r.Policies = append(slices.Clip(r.Policies), p)
	return settled || p.Applied()
}

// EnforceOrHandle returns the remedy for something of class c that is not applied. It is
// that of [Handle], and also offers enforcement if package guard supports the policy
// that was last recorded for at.
func (r *Report) EnforceOrHandle(c class.Class, at rewrite.Origin, name string) *ingress.Remedy {
	remedy := Handle(name)
	if c != class.Guard && c != class.Limit {
		return remedy
	}
	for _, p := range slices.Backward(r.Policies) {
		if p.Origin != at.Key {
			continue
		}
		switch p.Spec.(type) {
		case *policy.Access, *policy.HeaderBlock, *policy.RateLimit, *policy.ConnectionLimit:
			if !p.Applied() {
				remedy.Options = slices.Insert(remedy.Options, 0, ingress.OptionEnforce)
			}
		}
		break
	}
	return remedy
}

// Record records a guard that package policy has no model for.
func (r *Report) Record(at rewrite.Origin, name, value string, handled bool) {
	r.Offer(nil, "", Demand{Written: policy.Opaque{Name: name, Value: value}, At: at, Handled: handled})
}

func enforces(c *ingress.Cluster) bool { return c != nil && c.Enforce != nil }

// credential matches the user information of a URL, and the values of JSON fields
// that can hold a credential.
var credential = regexp.MustCompile(`(?i)(://)[^/\s"]+(@)|("\w*(?:users|password|tokens?|keys?|secret)":)(?:"(?:[^"\\]|\\.)*"|\[[^\]]*\])`)

// redact replaces credentials with a digest that is long enough to show a change, and
// too short to confirm a guess.
func redact(text string) string {
	return credential.ReplaceAllStringFunc(text, func(match string) string {
		return credential.ReplaceAllString(match, fmt.Sprintf("${1}${3}redacted-%.3x${2}", sha256.Sum256([]byte(match))))
	})
}

// CanonicalJSON returns v without white space and with sorted keys, or "" if v is absent.
func CanonicalJSON(v jsonread.Value) string {
	var tree any
	if json.Unmarshal([]byte(v.Raw), &tree) != nil {
		return v.Raw
	}
	text, _ := json.Marshal(tree) // it came from JSON
	return string(text)
}

// specOf returns the spec of an object, which is absent if the object is.
func specOf(c *ingress.Cluster, ref ingress.ObjectRef) jsonread.Value {
	return objectOf(c, ref).Get("spec")
}

func objectOf(c *ingress.Cluster, ref ingress.ObjectRef) (object jsonread.Value) {
	if c != nil && c.Object != nil {
		if data, ok := c.Object(ref); ok {
			object, _ = jsonread.Parse(string(data)) // a malformed object counts as absent
		}
	}
	return object
}

// referents are the kinds of objects that the annotations of some guards name.
var referents = map[string][]ingress.ObjectRef{
	"plugins":                {{Group: "configuration.konghq.com", Kind: "KongPlugin"}, {Group: "configuration.konghq.com", Kind: "KongClusterPlugin"}},
	"policies":               {{Group: "k8s.nginx.org", Kind: "Policy"}},
	"nginx.com/policies":     {{Group: "k8s.nginx.org", Kind: "Policy"}},
	"auth-proxy-set-headers": {{Kind: "ConfigMap"}},
}

// WithReferents returns the value of the named annotation, followed by the [Digest] of
// each object in it.
func WithReferents(c *ingress.Cluster, namespace, name, value string) string {
	const most = 64
	var text strings.Builder
	text.WriteString(value)
	for _, ref := range referents[name] {
		for _, item := range strings.SplitN(value, ",", most) {
			dir, base := path.Split(strings.TrimSpace(item))
			ref.Namespace, ref.Name = cmp.Or(strings.TrimSuffix(dir, "/"), namespace), base
			if ref.Kind == "KongClusterPlugin" {
				ref.Namespace = "default" // as package manifests has it
			}
			text.WriteString(Digest(c, ref))
		}
	}
	return text.String()
}

// Digest returns text that changes with the configuration of an object, and does not
// reveal it. It is empty if c lacks the object.
func Digest(c *ingress.Cluster, ref ingress.ObjectRef) string {
	var parts []string
	for _, m := range objectOf(c, ref).Members() {
		if m.Name != "apiVersion" && m.Name != "metadata" && m.Name != "status" {
			parts = append(parts, m.Name+CanonicalJSON(m.Value))
		}
	}
	slices.Sort(parts)
	if parts == nil || ref.Kind == "Secret" {
		return ""
	}
	return fmt.Sprintf(" (%s %.4x)", ref.Kind, sha256.Sum256([]byte(strings.Join(parts, ""))))
}
