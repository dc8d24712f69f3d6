package convert

// The implementations of the Gateway API whose own objects can be written.

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// A Target names an implementation by the usual name of its GatewayClass, or is empty.
// It implements flag.Value.
type Target string

// A target describes an implementation. To add one, write its row, and make package
// gateway read its objects, so that the output can be verified.
type target struct {
	version          string   // that the row was tested with
	apiVersion, kind string   // of the objects that its ExtensionRef filters name
	lacks            []string // names of features
	// resolves reports whether it finds the object of such a filter.
	resolves func(namespace, name string) bool
	// refuses says why it would not forward to a backend, and what to do, or returns "".
	refuses     func(b *ingress.Backend, service backendService) string
	concessions []concession
	// ifGuarded and ifSecure are the remarks on an output with guards, and with certificates.
	ifGuarded, ifSecure string
	// writers move settings from an entry to objects, in the order in which these run.
	// What they leave in the entry is written or reported as for any implementation.
	writers []func(*extender, *ingress.Entry)
	// priority, if set, is the place of an entry of r in one order for all hosts and listeners
	// of a port, the highest first.
	priority func(r *gateway.HTTPRoute, e *ingress.Entry) int
	// loose are the fields and the early steps that the writers set, and that are not read exactly.
	loose []string
}

var targets = map[Target]target{"traefik": traefikTarget}

// Targets are the values of -target.
func Targets() (list []string) {
	for _, t := range slices.Sorted(maps.Keys(targets)) {
		list = append(list, string(t))
	}
	return list
}

func (t *Target) String() string { return string(*t) }

// Set accepts one of [Targets], and "" for none.
func (t *Target) Set(s string) error {
	if s != "" && !slices.Contains(Targets(), s) {
		return fmt.Errorf("%.64q is not a known implementation: write %s", s, strings.Join(Targets(), " or "))
	}
	*t = Target(s)
	return nil
}

// implementation returns the class name by which package gateway knows who will serve
// the output, or "".
func (o *Options) implementation() string {
	name := cmp.Or(string(o.Target), string(o.Class))
	if _, known := new(gateway.Match).Rank(name); !known {
		return ""
	}
	return name
}

// fields are those of an object in the output.
type fields = map[string]any

// An extender collects the objects that a target needs besides the HTTPRoutes.
type extender struct {
	*target
	objects  []any
	problems []ingress.Problem
	written  map[Ref]bool

	// These belong to the entry that is being written.
	source ingress.Source
	extra  *gateway.Extra
}

// extend returns the objects for entries, which it modifies, and adds their filters to extras.
func (t *target) extend(entries []ingress.Entry, extras []gateway.Extra) ([]any, []ingress.Problem) {
	x := &extender{target: t, written: make(map[Ref]bool)}
	for i := range entries {
		x.source, x.extra = entries[i].Source, &extras[i]
		for _, write := range t.writers {
			write(x, &entries[i])
		}
	}
	return x.objects, x.problems
}

// add gives the entry's rules a filter for an object. The digest in its name lets the
// paths of an Ingress share it, and keeps it from replacing one that the cluster has.
func (x *extender) add(purpose string, spec fields) {
	text, _ := json.Marshal([]any{x.source.Object(), spec}) // it has only strings and numbers
	name := fmt.Sprintf("%.40s-%s-%.4x", x.source.Name, purpose, sha256.Sum256(text))
	ref := Ref{x.source.Namespace, strings.TrimLeft(notInName.ReplaceAllString(strings.ToLower(name), "-"), "-")}
	if !x.written[ref] && x.resolves(ref.Namespace, ref.Name) {
		x.written[ref] = true
		x.objects = append(x.objects, fields{"apiVersion": x.apiVersion, "kind": x.kind, "metadata": ref, "spec": spec})
	}
	x.extra.Filters = append(x.extra.Filters, gateway.Filter{
		Type: "ExtensionRef", ExtensionRef: &gateway.ExtensionRef{Group: path.Dir(x.apiVersion), Kind: x.kind, Name: ref.Name},
	})
}

func (x *extender) report(s ingress.Severity, format string, args ...any) {
	x.problems = append(x.problems, ingress.Problem{Severity: s, Code: CodeTarget, Source: x.source, Detail: fmt.Sprintf(format, args...)})
}
