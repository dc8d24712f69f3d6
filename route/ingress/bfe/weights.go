package bfe

import (
	"strconv"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A group is a member of balance.weight. Paths name it as if it were a Service,
// and their requests are shared among its Services.
type group struct {
	name   string
	index  int
	offset int // of the name
	shares []share
	fault  *fault
	used   bool
}

type share struct {
	service string
	weight  uint32
	offset  int // of the Service's name
}

// Every path that names a group gets all its backends, so without limits memory
// would grow with the square of the manifest's size.
const (
	maxShares   = 64      // in a group
	maxBackends = 1 << 14 // from groups, in all entries of an Ingress
)

func (g *group) origin(offset int) rewrite.Origin {
	return rewrite.Origin{Key: keyWeight, Index: g.index, Offset: offset}
}

// parseGroups parses balance.weight. A mistake inside a group affects only that group.
func parseGroups(text string) (map[string]*group, *fault) {
	root, err := parseJSON(text)
	if err != nil {
		return nil, faultAt(err.Offset, "%v", err)
	}
	groups := make(map[string]*group)
	for i, m := range root.Members() {
		g := &group{name: m.Name, index: i, offset: m.Key.Offset}
		g.fault, groups[m.Name] = g.read(m.Value), g
	}
	if len(groups) == 0 {
		return nil, faultAt(root.Offset, `the value is %v and has no group: write {"name": {"service": 80, "other": 20}}`, root.Kind())
	}
	return groups, nil
}

func (g *group) read(v jsonread.Value) *fault {
	if v.Kind() != jsonread.Object {
		return faultAt(v.Offset, `it is %v: write an object of Services and weights, such as {"service": 80, "other": 20}`, v.Kind())
	}
	services, sum := v.Members(), 0
	if len(services) > maxShares {
		return faultAt(services[maxShares].Key.Offset, "it has %d Services: write at most %d", len(services), maxShares)
	}
	for _, m := range services {
		weight, err := strconv.Atoi(m.Value.Raw)
		if err != nil || weight < 0 || weight > ingress.MaxWeight {
			return faultAt(m.Value.Offset, "the weight of %s is %.64s: write an integer from 0 to %d, without quotes", quote(m.Name), m.Value.Raw, ingress.MaxWeight)
		}
		sum += weight
		g.shares = append(g.shares, share{m.Name, uint32(weight), m.Key.Offset})
	}
	if sum == 0 {
		return faultAt(v.Offset, "the weights add up to 0: make at least one of them positive")
	}
	return nil
}
