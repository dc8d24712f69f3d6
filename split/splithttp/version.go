package splithttp

// Choosing the version for an attempt.

import (
	"cmp"
	"math/rand/v2"
	"strconv"

	"github.com/readdress/readdress/split"
)

// A version is the servers behind one backend of the caller's picker. Its methods need the pool's lock.
type version struct {
	name       string
	isUsable   bool // its backend is valid, and has a weight
	isMajority bool // its backend has over half of all weight
	servers    []*server
	picker     *split.Picker // picks an index of servers
}

// newVersions returns a version for each backend, and tells the servers in lists which is theirs.
func newVersions(backends []split.Backend, lists [][]*server) (versions []*version) {
	var total uint64
	for _, b := range backends {
		total += uint64(b.Weight)
	}
	for i, b := range backends {
		v := &version{
			name:       cmp.Or(b.Name, strconv.Itoa(i)),
			isUsable:   !b.Invalid && b.Weight > 0,
			isMajority: 2*uint64(b.Weight) > total,
			servers:    lists[i],
			picker:     pickerOf(lists[i], b.Name),
		}
		for _, s := range v.servers {
			s.version = v
		}
		versions = append(versions, v)
	}
	return versions
}

// pickerOf returns a picker whose turns begin at random, so that frequent reloads do not favor one server. It has no
// salt, so a session has the same server in every replica of the proxy, and in every rollout.
func pickerOf(servers []*server, versionName string) *split.Picker {
	backends := make([]split.Backend, len(servers))
	for i, s := range servers {
		backends[i] = split.Backend{Name: s.name, Weight: s.weight}
		// A session may have chosen its version by the same hash, and would then also prefer a server of that name.
		if s.name == versionName {
			backends[i].Name += "\x00"
		}
	}
	picker, _ := split.New(backends, &split.Options{Phase: rand.Uint64()}) // mustBeValid has checked the weights
	return picker
}

// bestStanding returns that of the version's best server, or excluded if it has none that may get requests.
func (v *version) bestStanding(o occasion) standing {
	if !v.isUsable {
		return excluded
	}
	best := excluded
	for _, s := range v.servers {
		best = min(best, s.standing(o))
		if best == 0 { // which is the usual case, and spares a large pool the search
			break
		}
	}
	return best
}

// standingAmongVersions is that of its best server, except that a standby serves its version as well as any other.
func (v *version) standingAmongVersions(o occasion) standing { return v.bestStanding(o) &^ standby }

// chooseVersion returns the request's own version, unless another has a better standing. It then picks one of the
// best by their weights. It returns nil if no version has a server left for the request.
func (r *request) chooseVersion(o occasion) *version {
	own := r.versions[r.ownVersion]
	ownStanding := own.standingAmongVersions(o)
	if own.isMajority { // one client can make it silent with bad pages, which must not send everyone to a canary
		ownStanding &^= silent
	}
	if ownStanding == 0 {
		return own
	}
	best := ownStanding
	for _, v := range r.versions {
		best = min(best, v.standingAmongVersions(o))
	}
	switch best {
	case excluded:
		return nil
	case ownStanding: // no version is better
		return own
	}
	own.reportSilentServers(o)
	isWorse := func(i int) bool { return r.versions[i].standingAmongVersions(o) > best }
	i, _ := r.picker.PickExcept(r.user, isWorse) // which cannot fail, since a usable version has the best standing
	return r.versions[i]
}
