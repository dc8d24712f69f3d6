package visibility

// This file defines Index and its constructor.
//
// An Index maps each host and address to a slot, which holds the records that
// claim it. A slot precomputes a view: one canonical record, and overrides for
// the client namespaces that are treated differently. A lookup therefore finds
// the slot and then the client's override, and never scans the records.

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// A DataPlane selects the kind of proxy whose visibility rules apply. The zero DataPlane chooses none; see [NewIndex].
type DataPlane uint8

const (
	// Envoy is sidecars: exportTo decides, and with ApplyToSidecars visibility
	// caps it.
	Envoy DataPlane = iota + 1
	// Gateway is ingress and egress gateways. It is like Envoy, but does not prefer
	// a public entry for being in the gateway's namespace. If that entry is a
	// Service, a ServiceEntry in the same namespace is not preferred either.
	Gateway
	// Ambient is ztunnel: visibility decides and exportTo is ignored. That does not hold for
	// waypoints; see the package documentation.
	Ambient
)

// Unknown selects what a client with an unknown namespace ("") can see.
type Unknown uint8

const (
	UnknownDeny   Unknown = iota // nothing
	UnknownPublic                // what everyone may see
	UnknownAll                   // anything visible to some client, like ztunnel for inbound traffic
)

// IndexOptions configures an Index.
type IndexOptions struct {
	DataPlane DataPlane `json:",omitzero,case:ignore" yaml:",omitempty"` // in a file, 0 means Ambient
	Unknown   Unknown   `json:",case:ignore"`
	// ClusterDomain is the DNS suffix of the cluster; "" means cluster.local. Dots
	// around it are ignored, and so is case.
	ClusterDomain string `json:",case:ignore"`
}

// An Index resolves host names and addresses to entries for a client. It is
// immutable and safe for concurrent use; [Index.With] returns an updated copy
// that shares most of its memory. A nil or zero Index is empty.
type Index struct {
	resolver       *Resolver
	plane          DataPlane
	isPlaneAssumed bool // the caller has chosen no plane, and so has not asked for exportTo to be ignored
	unknown        Unknown
	serviceSuffix  string // ".svc." followed by the cluster domain, in lower case
	seed           maphash.Seed
	namespaces     *table[namespace]
	entries        *table[record]
	hosts          *table[hostSlot]
	wildcards      keyLengths // lengths of the wildcard keys, in bytes
	addresses      *table[addressSlot]
	prefixes       [2]keyLengths // lengths of the IPv4 and IPv6 prefixes, except single addresses
}

// A namespace holds the visibility and the entries of a Kubernetes namespace. It
// exists while it is labelled or has entries, and is immutable.
type namespace struct {
	name     string
	labelled bool  // the caller has given its labels
	level    Level // visibility of its ServiceEntries
	policy   int   // index of the policy that set level, or -1
	records  *table[record]
}

// NewIndex indexes entries, which may be in any order. It retains only r. Do not pass
// entries from namespaces that discoverySelectors exclude.
//
// If opts is nil or has no DataPlane, the index follows [Ambient]. That ignores exportTo, so an entry which its exportTo or
// the mesh's default restricts is then invalid: choose a data plane for it.
//
// namespaces maps each namespace to its labels. As in Kubernetes, every namespace
// also has its name in the label kubernetes.io/metadata.name, unless you give that
// label yourself. A namespace that the map lacks has no other label.
//
// Invalid and duplicate entries are reported in an [Errors], and the returned
// index contains the rest. The index is nil only if opts is invalid. On a data
// plane that obeys exportTo, an invalid exportTo item is reported too,
// but its entry stays in the index.
//
// With a nil or zero Resolver everything is hidden, including Services.
//
// Apart from sorting, the cost is linear in the hosts, addresses and exportTo items, where
// the mesh's default counts for each entry that uses it. There is one exception on [Envoy]
// and [Gateway]: if other entries have some of an entry's hosts or addresses too, its exportTo
// items count again for each different set of entries with which it shares one.
func NewIndex(r *Resolver, namespaces map[string]map[string]string, entries []Entry, opts *IndexOptions) (*Index, error) {
	if opts == nil {
		opts = new(IndexOptions)
	}
	var errs Errors
	if opts.DataPlane > Ambient {
		errs.addf("options.dataPlane", "unknown data plane %d: use Ambient, Envoy or Gateway", opts.DataPlane)
	}
	if opts.Unknown > UnknownAll {
		errs.addf("options.unknown", "invalid value %d: use UnknownDeny, UnknownPublic or UnknownAll", opts.Unknown)
	}
	cluster := "cluster.local"
	if domain := strings.Trim(opts.ClusterDomain, "."); domain != "" {
		var err error
		if cluster, err = hostname.ParseName(domain); err != nil {
			errs.addf("options.clusterDomain", "%s: %w", quote(domain), err)
		}
	}
	if len(errs) > 0 {
		return nil, errs
	}
	x := &Index{
		resolver:       r,
		plane:          cmp.Or(opts.DataPlane, Ambient),
		isPlaneAssumed: opts.DataPlane == 0,
		unknown:        opts.Unknown,
		serviceSuffix:  ".svc." + cluster,
		seed:           maphash.MakeSeed(),
		namespaces:     newTable[namespace](),
		entries:        newTable[record](),
		hosts:          newTable[hostSlot](),
		wildcards:      newKeyLengths(maxName + 1),
		addresses:      newTable[addressSlot](),
		prefixes:       [2]keyLengths{newKeyLengths(32), newKeyLengths(128)},
	}
	return x.With(Changes{Namespaces: namespaces, Set: entries})
}

// Entry returns an entry. Its slices must not be changed.
func (x *Index) Entry(ref Ref) (Entry, bool) {
	if r := x.record(ref); r != nil {
		return r.Entry, true
	}
	return Entry{}, false
}

// Level returns an entry's visibility and the index of the deciding policy in
// Config.Policies, or -1 for the default or a Service. An unknown entry is
// Unspecified.
func (x *Index) Level(ref Ref) (Level, int) {
	if r := x.record(ref); r != nil {
		return r.level, r.policy
	}
	return Unspecified, -1
}

// Refs returns all entries, hidden ones too, in the order of [Ref.Compare].
func (x *Index) Refs() []Ref {
	if x == nil || x.entries == nil {
		return nil
	}
	refs := make([]Ref, 0, x.entries.len)
	for r := range x.entries.all {
		refs = append(refs, r.Ref)
	}
	slices.SortFunc(refs, Ref.Compare)
	return refs
}

// setVisibility sets the level, policy and scope of r, which belongs to ns.
func (x *Index) setVisibility(r *record, ns *namespace) {
	r.level, r.policy = ns.level, ns.policy
	if r.Kind == Service && x.resolver != nil && x.resolver.valid {
		r.level, r.policy = Public, -1
	}
	if x.plane != Ambient {
		r.scope = x.resolver.Scope(r.level, r.Namespace, r.ExportTo)
		return
	}
	switch r.level {
	case Public:
		r.scope = Scope{everyone: true}
	case Namespace:
		r.scope = namespaceScope(r.Namespace)
	default:
		r.scope = Scope{}
	}
}

// String summarizes the size of the index.
func (x *Index) String() string {
	if x == nil || x.entries == nil {
		return "0 entries"
	}
	return fmt.Sprintf("%d entries, %d hosts, %d addresses", x.entries.len, x.hosts.len, x.addresses.len)
}
