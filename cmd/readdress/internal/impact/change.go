// Package impact finds the requests that the difference between two configurations can meet. It goes
// by the text of their objects alone, so that its answer also holds for those that nobody has read.
// Where it has to guess, it takes too many.
package impact

import (
	"maps"
	"slices"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/text/hostname"
)

// A Change is the difference between the objects of two configurations. A nil Change meets everything.
//
// A changed object affects those that name it, and so on up to the routes, which have the hosts
// that it touches. It meets every route for one of those hosts, and all that such a route names.
type Change struct {
	trace   func() // fills in the other fields, once; most comparisons never ask
	members map[string]*member
	// These have the name of a changed object, for each member that it meets, for each host that
	// it touches, and for each pattern that matches such a host.
	met               map[*member]string
	touched, covering map[string]string
}

// New returns nil unless both sides are surveys of manifests. It calls objects only if it needs them.
func New(a, b *engine.Config, objects func() unread.Others) *Change {
	for _, c := range []*engine.Config{a, b} {
		if c.Objects == nil || !c.Set.Survey {
			return nil
		}
	}
	c := new(Change)
	c.trace = sync.OnceFunc(func() {
		rolesA, rolesB := objects().Roles()
		c.follow(membersOf(newSide(a, rolesA), newSide(b, rolesB)))
	})
	return c
}

// Meets reports whether a change can meet the requests that an object has a say in. The cause
// names one changed object, if any is known.
func (c *Change) Meets(object string) (cause string, meets bool) {
	if c == nil {
		return "", true
	}
	c.trace()
	if c.members[object] == nil {
		return "", true
	}
	cause, meets = c.met[c.members[object]]
	return cause, meets
}

// MeetsHost is like [Change.Meets] for the requests for a name, a wildcard, or "" for all hosts.
func (c *Change) MeetsHost(host string) (cause string, meets bool) {
	if c == nil {
		return "", true
	}
	c.trace()
	return c.overlap(hostPattern(host))
}

func (c *Change) overlap(host string) (cause string, found bool) {
	for wider := range hostname.Wider(host) {
		cause, found = c.touched[wider]
		if found {
			return cause, true
		}
	}
	cause, found = c.covering[host]
	return cause, found
}

func (c *Change) follow(all []*member) {
	c.members, c.met = make(map[string]*member), make(map[*member]string)
	c.touched, c.covering = make(map[string]string), make(map[string]string)
	for _, m := range all {
		c.members[m.name] = m
		if m.hasChanged() {
			c.met[m] = m.name
		}
	}
	called, names := func(m *member) []reference { return m.called }, func(m *member) []reference { return m.names }
	spread(all, c.met, called, names)        // up to the routes
	for _, m := range slices.Backward(all) { // the first object is to be the cause
		if cause, affected := c.met[m]; affected {
			c.touch(m.hosts, cause)
		}
	}

	near := make(map[*member]string)
	for _, m := range all {
		for _, host := range m.hosts {
			if cause, found := c.overlap(host); found {
				near[m] = cause
			}
		}
	}
	spread(all, near, names, called) // down from the routes
	maps.Copy(near, c.met)           // an affected object keeps its own cause
	c.met = near
}

func (c *Change) touch(hosts []string, cause string) {
	for _, host := range hosts {
		c.touched[host] = cause
		for wider := range hostname.Wider(host) {
			c.covering[wider] = cause
		}
	}
}

// spread passes the causes on, from each member that has one to those with which it shares a
// reference. It follows each reference once.
func spread(all []*member, causes map[*member]string, from, to func(*member) []reference) {
	var queue []*member
	next := make(map[reference][]*member)
	for _, m := range all {
		if _, ok := causes[m]; ok {
			queue = append(queue, m)
		}
		for _, r := range to(m) {
			next[r] = append(next[r], m)
		}
	}
	for i := 0; i < len(queue); i++ {
		for _, r := range from(queue[i]) {
			for _, m := range next[r] {
				if _, ok := causes[m]; !ok {
					causes[m], queue = causes[queue[i]], append(queue, m)
				}
			}
			delete(next, r)
		}
	}
}
