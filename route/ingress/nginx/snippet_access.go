package nginx

// This file translates allow and deny.

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

// An accessList is the allow and deny directives of one block. The first that matches decides.
type accessList struct {
	policy.Access
	at                     rewrite.Origin // of the first directive
	text                   string
	allowsRest, deniesRest bool
	err                    error
}

// add reports whether d is well-formed.
func (a *accessList) add(d snippet.Directive, at rewrite.Origin) bool {
	var network policy.Networks
	if len(d.Args) != 1 || d.Args[0] != "all" && (network.Add(d.Args[0]) != nil || len(network) != 1) {
		return false
	}
	a.at, a.text = cmp.Or(a.at, at), a.text+d.String()+"; "
	switch allows := d.Name == "allow"; {
	case a.allowsRest || a.deniesRest:
	case network == nil:
		a.allowsRest, a.deniesRest = allows, !allows
	case allows:
		a.Allow = append(a.Allow, network...)
	default:
		if a.Deny = append(a.Deny, network...); slices.ContainsFunc(a.Allow, network[0].Overlaps) {
			a.err = cause.Unsupportedf("a deny that overlaps an earlier allow is unsupported: write each deny first, and end with deny all")
		}
	}
	return true
}

// offerAccess makes a policy of the directives outside all blocks.
func (r *snippetReader) offerAccess() {
	a, o := &r.access, r.o
	switch r.at = a.at; {
	case a.text == "":
		return
	case a.allowsRest && a.Deny == nil:
		o.Note(CodeIgnored, a.at, "allow all is ignored: it admits every client")
		return
	case !a.deniesRest && a.Deny == nil:
		a.err = errors.New("the list admits every client, which is hardly meant: end it with deny all")
	case !a.deniesRest:
		a.Allow = nil
	case a.Allow == nil:
		a.Deny = policy.Networks{netip.PrefixFrom(netip.IPv4Unspecified(), 0), netip.PrefixFrom(netip.IPv6Unspecified(), 0)}
	}
	setting := func(key string) string { return strings.TrimSpace(o.settings[key]) }
	a.AddressHeader = forwardedForHeader(setting)
	if on, _ := strconv.ParseBool(setting("use-proxy-protocol")); on && !o.Handles("use-proxy-protocol") {
		a.err = errors.New("allow and deny need the client's address from the PROXY protocol: remove use-proxy-protocol from the ConfigMap, or implement it in the listener")
	}
	written := policy.Opaque{Name: strings.TrimPrefix(a.at.Key, prefix), Value: strings.TrimSpace(a.text)}
	if !o.Offer(o.cluster, CodeSnippet, dialect.Demand{Written: written, Spec: new(a.Access), Err: a.err, At: a.at}) {
		r.fail(class.Guard, CodeSnippet, "%.80q restricts access: %v", written.Value, ingress.Suggest(ingress.OptionEnforce))
	}
	n := len(o.Policies) - 1
	r.policies, r.closes = o.Policies[n:], r.closes || !o.Policies[n].Applied()
	// nginx checks addresses before any login, and also on the paths that need none.
	o.Policies = slices.Concat(r.policies, o.Policies[:n])
	o.written, o.publicPolicies = slices.Concat(r.policies, o.written), slices.Concat(r.policies, o.publicPolicies)
}
