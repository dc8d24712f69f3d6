package gateway

// Writing one entry as rules.

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// writeRules sets d.rules: one rule, or one for each method.
func (d *draft) writeRules(sections map[string]string) {
	var rule Rule
	m := d.match(sections)
	if d.Redirect != nil {
		rule.Filters = d.redirectFilter(d.Redirect)
	} else {
		rule.Filters = d.rewriteFilter(d.Rules, rewrite.AfterLocation)
		rule.BackendRefs = d.backendRefs(len(rule.Filters) > 0)
		rule.Timeouts = d.timeouts()
	}
	response := slices.Concat(d.CORS.Cut(d.ResponseHeaders))
	rule.Filters = slices.Concat(d.Filters, rule.Filters, d.headerFilters(d.RequestHeaders, response), d.corsFilter(), d.mirrorFilters())
	d.check(checkCount(len(rule.Filters), "filters"))
	d.reportSettings()
	for _, m.Method = range d.When.Methods {
		d.check(checkMethod(m.Method))
		rule.Matches = []Match{m}
		d.rules = append(d.rules, rule)
	}
	if len(d.rules) == 0 {
		if !d.matched.root || d.isConditional() {
			rule.Matches = []Match{m}
		}
		d.rules = []Rule{rule}
	}
}

// isConditional reports whether the entry's match has more than a path.
func (d *draft) isConditional() bool {
	return len(d.When.Methods)+len(d.When.Headers)+len(d.When.Cookies)+len(d.When.Query) > 0
}

// backendRefs returns nothing if all backends are invalid. An implementation
// would resolve them again, and so open a path that a dialect has closed.
func (d *draft) backendRefs(rewritten bool) (refs []BackendRef) {
	if len(d.Backends) == 0 {
		return nil
	}
	if d.isClosed() {
		if _, err := reference(&d.Backends[0]); err == nil && d.Response == nil {
			d.reportNoBackends()
		}
		return nil
	}
	d.check(checkCount(len(d.Backends), "backends"))
	for i := range d.Backends {
		refs = append(refs, d.backendRef(&d.Backends[i], rewritten))
	}
	if len(refs) == 1 && *refs[0].Weight == defaultWeight {
		refs[0].Weight = nil
	}
	return refs
}

func (d *draft) reportNoBackends() {
	const fact = "all backends are invalid, so the rule has none and answers 500: "
	if d.Closed == "" {
		d.warn(CodeApproximate, fact+"correct them in the source")
		return
	}
	d.warn(CodeApproximate, fact+"the path stays closed because of %s", d.Closed)
	d.warnings[len(d.warnings)-1].Severity = ingress.Note // that problem is the one to act on
}

func (d *draft) backendRef(b *ingress.Backend, rewritten bool) BackendRef {
	ref, err := reference(b)
	d.check(err)
	if ns := b.Service.Namespace; ns != "" && ns != d.namespace() {
		ref.Namespace = ns
		d.warn(CodeElsewhere, "Service %.64s is in namespace %.64s: write a ReferenceGrant there for HTTPRoutes of namespace %s", ref.Name, ns, d.namespace())
		d.warnings[len(d.warnings)-1].Missing = grantIn(ns)
	}
	d.reportBackendSettings(b)
	if b.Invalid { // the Service may exist, and be guarded
		ref.Name = fmt.Sprintf("%.48s-is-closed", ref.Name)
		d.warn(CodeApproximate, "Service %.64s is invalid or has an unsupported guard: its share goes to the missing Service %s, and so answers 500", b.Service.Name, ref.Name)
	}
	ref.Filters = d.rewriteFilter(b.Rules, rewrite.Forward)
	if rewritten && len(ref.Filters) > 0 {
		d.fail("the URL is rewritten for all backends and again for Service %.64s", ref.Name)
	}
	ref.Filters = append(ref.Filters, d.headerFilters(b.RequestHeaders, b.ResponseHeaders)...)
	return ref
}

// reference returns the name, port and weight of a backend.
func reference(b *ingress.Backend) (ref BackendRef, err error) {
	ref = BackendRef{Name: b.Service.Name, Port: b.Service.Port, Weight: new(int64(b.Weight))}
	if ref.Port == 0 {
		_, port := hostname.Split(b.Upstream)
		ref.Port, _ = strconv.Atoi(port) // 0 is refused below
	}
	switch ns := b.Service.Namespace; {
	case ref.Name == "":
		err = fmt.Errorf("backend %.64q is not a Service: create one for it", b.Upstream)
	case !hostname.IsLabel(ref.Name), ns != "" && !hostname.IsLabel(ns):
		err = fmt.Errorf("%.128q is not a valid namespace and name for a Service", ns+"/"+ref.Name)
	case ref.Port < 1 || ref.Port > 65535:
		err = fmt.Errorf("port %d of Service %s is out of range", ref.Port, ref.Name)
	case b.Weight > ingress.MaxWeight:
		err = fmt.Errorf("weight %d of Service %s is greater than %d", b.Weight, ref.Name, ingress.MaxWeight)
	}
	return ref, err
}
