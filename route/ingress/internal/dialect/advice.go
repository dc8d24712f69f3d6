package dialect

// This file has the advice that several messages share.

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/route/ingress"
)

const (
	// RemoveUnlessGuard ends the advice for a setting whose purpose is unknown.
	RemoveUnlessGuard = "remove it only if it is not meant to restrict access"
	// TrustProxiesFirst is the advice for an unsupported way of finding the client's address in a header.
	TrustProxiesFirst = "have the load balancer set X-Forwarded-For and make it a trusted proxy before you remove this setting, " +
		"or all clients count as the load balancer"
	// WithoutProxyProtocol warns against the obvious way to get rid of an error about that protocol.
	WithoutProxyProtocol = "if you turn the protocol off, all clients count as the load balancer, which can admit everyone"

	replaceUnknown = "replace it with one from the controller's documentation, and " + RemoveUnlessGuard
)

// WrittenType names the type of a path that Open has returned, as in "pathType Exact". A message must not
// take it from the PathRule, which has Prefix in place of a type that is unknown.
func (r *Reader[S]) WrittenType(p *ingress.PathRule) string {
	written := p.Type
	if !p.Default {
		written = r.rules[p.Source.Rule].Paths[p.Source.Path].Type
	}
	switch written {
	case "":
		return "no pathType"
	case p.Type:
		return "pathType " + written
	}
	return fmt.Sprintf("the unknown pathType %.64q", written)
}

// maxSuggestions is the number of unknown names of one object that are compared with the known ones.
const maxSuggestions = 10

// meantName returns the name that is safe to suggest in place of an unknown one, or "".
func (t *Table[S]) meantName(name string, known []string) string {
	isMisnomer := func(name string) bool { // a borrowed name is in both lists, and would tie with itself
		_, ok := t.Misnomers[name]
		return ok
	}
	meant := names.Mistyped(name, slices.AppendSeq(slices.DeleteFunc(slices.Clone(known), isMisnomer), maps.Keys(t.Misnomers)))
	if synonym, ok := t.Misnomers[meant]; ok {
		return synonym
	}
	return meant
}

// adviseName says what to write in place of an annotation that the controller does not have.
func (r *Reader[S]) adviseName(on Scope, name string) string {
	t := r.Table
	meant := t.meantName(name, t.names)
	if meant == "" {
		return replaceUnknown
	}
	key := t.keys(meant, nil)[0]
	switch scope := cmp.Or(t.OnlyOn[meant], on); {
	case scope == ConfigMap:
		return "it reads " + meant + " only from its ConfigMap, so set that there if it should apply to every Ingress"
	case scope&on == 0:
		key += " on the " + scope.String()
	}
	advice := "did you mean " + key + "?"
	if r.config.get(meant).Set {
		advice += " It can replace the ConfigMap's value, so include what should still apply"
	}
	return advice
}
