package gateway

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A RequestMirror sends copies of requests to a Service, and ignores its responses.
// Without a Percent or a Fraction, it copies all of them.
type RequestMirror struct {
	BackendRef BackendRef `json:"backendRef"` // without Weight and Filters
	Percent    *int       `json:"percent,omitempty"`
	Fraction   *Fraction  `json:"fraction,omitempty"`
	Unread     []string   `json:"-"` // names of further fields of the manifest
}

// A Fraction is a share of requests.
type Fraction struct {
	Numerator   int  `json:"numerator"`
	Denominator *int `json:"denominator,omitempty"` // nil: 100
}

// requestMirror leaves the mirrors of a rule to translator.mirrors.
func (f *filters) requestMirror(at field, _ *Filter) {
	if f.hook == rewrite.Forward {
		at.unsupported("a RequestMirror for one backend is unsupported: move it to the rule's filters")
	}
}

// mirrors returns the valid mirrors among a rule's filters. As the API requires, the
// rule is served without the others.
func (t *translator) mirrors(at field, list []Filter) (mirrors []ingress.Mirror) {
	for i := range list {
		m := list[i].RequestMirror
		if m == nil {
			continue
		}
		at := at.item(i).in(".requestMirror")
		if len(m.Unread) > 0 {
			at.in("." + m.Unread[0]).badValue("the field is unknown, so nothing is mirrored: write backendRef, and percent or fraction")
		} else if percent, ok := m.percent(); !ok {
			at.badValue("the share is invalid, so nothing is mirrored: write either a percent from 0 to 100, or a fraction from 0 to 1")
		} else if b, ok := t.mirrorBackend(at.in(".backendRef"), &m.BackendRef); ok {
			mirrors = append(mirrors, ingress.Mirror{Backend: b, Percent: percent})
		}
	}
	return mirrors
}

func (m *RequestMirror) percent() (percent float64, ok bool) {
	part, whole := *cmp.Or(m.Percent, new(100)), 100
	if f := m.Fraction; f != nil {
		part, whole = f.Numerator, *cmp.Or(f.Denominator, &whole)
	}
	return 100 * float64(part) / float64(whole), 0 <= part && part <= whole && whole > 0 && (m.Percent == nil || m.Fraction == nil)
}

// mirrorBackend resolves ref. Its problems are only warnings, because no request fails.
func (t *translator) mirrorBackend(at field, ref *BackendRef) (ingress.Backend, bool) {
	apart := field{&dialect.Report{Out: new(ingress.Translation), Source: at.Source}, at.origin().Key}
	b := readBackend(apart, ref, t.c)
	t.tls.apply(apart, &b, t.c)
	if !b.Invalid && !apart.Closed() {
		at.Out.Problems = append(at.Out.Problems, apart.Out.Problems...)
		return b, true
	}
	for _, p := range apart.Out.Problems {
		w := at.Warn(p.Code, p.Origin, "%.64q gets no copies: name an existing Service and port, with a ReferenceGrant if it is in another namespace, and check its BackendTLSPolicy", ref.Name)
		w.Missing, w.Err = p.Missing, p.Err
	}
	return b, false
}

// refs returns the references of r to backends and mirrors.
func (r *Rule) refs() []BackendRef {
	refs := slices.Clip(r.BackendRefs)
	for _, f := range r.Filters {
		if f.RequestMirror != nil {
			refs = append(refs, f.RequestMirror.BackendRef)
		}
	}
	return refs
}
