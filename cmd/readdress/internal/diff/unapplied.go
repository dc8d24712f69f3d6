package diff

// This file notices changes that a controller would act on, although no Site shows them.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/traits"
	"github.com/readdress/readdress/route/ingress"
)

const entryPoints = "traefik.ingress.kubernetes.io/router.entrypoints"

// ObjectGaps names the objects that both sides have and the same controller reads, if
// they move to another class or Gateway, or differ in a setting that is not applied.
func (d *Diff) ObjectGaps() (gaps []Gap) {
	if d.A.RewritesOnly || d.B.RewritesOnly {
		return nil
	}
	before, after := unapplied(d.A), unapplied(d.B)
	for _, s := range d.A.Sites {
		object := s.Entry.Source.Object()
		was, now := before[object], after[object]
		if delete(before, object); was == nil || now == nil || d.dialects[0][object] != d.dialects[1][object] {
			continue
		}
		if d.A.Moves(object, d.B) {
			gaps = append(gaps, Gap{Sites: []*engine.Site{s}, Reason: "it moves to another class, Gateway or listener: check who can reach that"})
		}
		for _, x := range slices.Concat(was, now) {
			if slices.Contains(was, x) != slices.Contains(now, x) {
				gaps = append(gaps, Gap{Sites: []*engine.Site{s}, Reason: fmt.Sprintf("%s changes in a way that readdress does not apply: check the effect on your controller", x.key)})
				break
			}
		}
	}
	return gaps
}

// An unappliedSetting is an annotation or a field, and what lint says about it.
type unappliedSetting struct{ key, value, detail string }

// unapplied has a list, which is not nil, for each object with a route.
func unapplied(c *engine.Config) map[ingress.Source][]unappliedSetting {
	lists, annotations := make(map[ingress.Source][]unappliedSetting), make(map[ingress.Source]map[string]string)
	for _, in := range c.Set.Ingresses() {
		annotations[in.Source()] = in.Annotations
	}
	for _, s := range c.Sites {
		// Entry points have an effect here only if their names tell the scheme.
		object := s.Entry.Source.Object()
		lists[object] = []unappliedSetting{{key: entryPoints, value: annotations[object][entryPoints]}}
	}
	for _, p := range c.Problems {
		if object := p.Source.Object(); lists[object] != nil && traits.Has(p.Code, traits.Unapplied) {
			lists[object] = append(lists[object], unappliedSetting{p.Origin.Key, annotations[object][p.Origin.Key], p.Detail})
		}
	}
	return lists
}
