package diff

// This file judges the change instead of the configuration. Input that is the same on both sides
// behaves alike, so what cannot be compared is a gap only if a change can meet its requests.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

const assumeUnchanged = "what was not compared behaves as before, because it is the same on both sides and no change meets its requests"

// doubt adds a gap that may not be due to the change.
func (d *Diff) doubt(g Gap) {
	cause, meets := d.meets(g)
	if !meets {
		d.Unchanged = true
		return
	}
	isCause := func(s *engine.Site) bool { return s.Entry.Source.Object().String() == cause }
	if !slices.ContainsFunc(g.Sites, isCause) {
		g.Reason += blame(cause)
	}
	d.Gaps = append(d.Gaps, g)
}

func (d *Diff) isUnchanged(g Gap) bool {
	_, meets := d.meets(g)
	return !meets
}

// meets is like [impact.Change.Meets] for the requests of a gap.
func (d *Diff) meets(g Gap) (cause string, meets bool) {
	for _, s := range g.Sites {
		if source := s.Entry.Source; source.Kind != ingress.KindController { // no object stands for that
			cause, meets = d.change.Meets(source.Object().String())
		}
		if meets {
			return cause, true
		}
	}
	return d.change.MeetsHost(g.Host)
}

// AddUnread adds a gap for the objects of one side whose routes were not all read.
func (p Parts) AddUnread(side string, objects []string) {
	d := p[len(p)-1]
	for _, object := range objects {
		cause, meets := d.change.Meets(object)
		if !meets {
			d.Unchanged = true
			continue
		}
		reason := "some routes of " + side + " could not be read, so they are not compared"
		if object != "" {
			reason += ", such as those of " + object
		}
		d.Gaps = append(d.Gaps, Gap{Reason: reason + blame(cause)})
		return
	}
}

func blame(cause string) string {
	if cause == "" {
		return ""
	}
	return "; the change to " + cause + " may concern the same requests"
}
