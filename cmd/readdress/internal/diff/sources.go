package diff

// This file compares the parts of kustomizations that readdress does not apply.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// An unknownField is a field of a kustomization, with the digests of its parts on each side.
type unknownField struct {
	name    string
	at      manifests.Position
	digests [2][]string
}

// CompareSources returns a gap for each such field that is not the same on both sides.
// It leaves the fields that only change some objects to [Parts.CompareObjects].
func CompareSources(a, b *engine.Config) []Gap {
	return compareSources(a, b, func(target cause.Ref) bool { return target == cause.Ref{} })
}

func compareSources(a, b *engine.Config, counts func(target cause.Ref) bool) (gaps []Gap) {
	var fields []*unknownField
	byName := make(map[[2]string]*unknownField)
	for side, c := range []*engine.Config{a, b} {
		set := cmp.Or(c.Set, new(manifests.Set))
		for _, part := range unread.Departures(set) {
			if !counts(part.Target) {
				continue
			}
			key := [2]string{part.Dir, strings.ToLower(part.Field)}
			if byName[key] == nil {
				byName[key] = &unknownField{name: part.Field, at: manifests.Position(part.Position)}
				fields = append(fields, byName[key])
			}
			byName[key].digests[side] = append(byName[key].digests[side], part.Digest)
		}
	}
	for _, f := range fields {
		if !slices.Equal(f.digests[0], f.digests[1]) {
			gaps = append(gaps, Gap{Reason: fmt.Sprintf("the sides differ in %.64q at %v, which readdress does not apply: compare the output of kubectl kustomize", f.name, f.at)})
		}
	}
	return gaps
}
