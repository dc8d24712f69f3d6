package visibility

// This file defines entries, their validation and their order of precedence.

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// A Kind is the type of object that an entry comes from.
type Kind uint8

const (
	ServiceEntry Kind = iota // an Istio ServiceEntry, subject to the policies
	Service                  // a Kubernetes Service, always Public
)

// String returns ServiceEntry or Service.
func (k Kind) String() string {
	switch k {
	case ServiceEntry:
		return "ServiceEntry"
	case Service:
		return "Service"
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// A Ref identifies an entry. The zero Ref is none.
type Ref struct {
	Kind            Kind   `json:",case:ignore"`
	Namespace, Name string `json:",case:ignore"`
}

// String returns text such as "ServiceEntry team-a/github", or "none" for the
// zero Ref.
func (r Ref) String() string {
	if r == (Ref{}) {
		return "none"
	}
	return r.Kind.String() + " " + r.Namespace + "/" + r.Name
}

// Compare orders by namespace, then name, then kind.
func (r Ref) Compare(s Ref) int {
	return cmp.Or(strings.Compare(r.Namespace, s.Namespace), strings.Compare(r.Name, s.Name), cmp.Compare(r.Kind, s.Kind))
}

// An Entry is a ServiceEntry or Service in the mesh.
type Entry struct {
	Ref
	// Hosts are DNS names, or wildcards such as "*.example.com" that match at any
	// depth. Case and a trailing dot are ignored. An international name must be
	// looked up in its ASCII form, such as xn--bcher-kva.example.
	Hosts []string `json:",case:ignore"`
	// Addresses are virtual IPs or ranges; see [ParseAddress]. Host bits are
	// ignored, and IPv4-mapped IPv6 addresses are treated as IPv4.
	//
	// If a ServiceEntry has no spec.addresses, pass the values of its status.addresses,
	// which Istio has allocated. Otherwise [Index.LookupAddr] and [Index.LookupDNS] do
	// not find it. Istio allocates them for each host, whereas here all addresses of
	// an entry belong to all its hosts.
	Addresses []netip.Prefix `json:",case:ignore"`
	// ExportTo is the object's exportTo list; see [Resolver.Scope].
	ExportTo []string `json:",case:ignore"`
	// Created is the creation time, in any unit. Smaller is older. An object that has
	// not been applied yet will be the newest, so give it math.MaxInt64.
	Created int64 `json:",case:ignore"`
}

// ParseAddress reads an address or a CIDR prefix, such as 10.0.0.1, 10.0.0.0/8
// or 2001:db8::/32. Zones are refused.
func ParseAddress(s string) (netip.Prefix, error) {
	if addr, err := netip.ParseAddr(s); err == nil && addr.Zone() == "" {
		return netip.PrefixFrom(addr, addr.BitLen()), nil
	}
	p, err := netip.ParsePrefix(s)
	if err != nil {
		return netip.Prefix{}, fmt.Errorf("visibility: invalid address %s: write one like 10.0.0.1, 10.0.0.0/8 or 2001:db8::/32", quote(s))
	}
	return p, nil
}

// A record is a validated Entry with its lookup keys and resolved visibility.
// It is immutable once it is in an Index.
type record struct {
	Entry
	hosts     []string       // from hostKey, sorted and distinct
	addresses []netip.Prefix // from canonicalPrefix, sorted and distinct
	level     Level
	policy    int   // index of the policy that set level, or -1
	scope     Scope // the clients that can see it on the index's data plane
}

// compare orders records by precedence: Kubernetes Services first, then the
// oldest, then by namespace and name.
func (r *record) compare(s *record) int {
	return cmp.Or(
		cmp.Compare(s.Kind, r.Kind),
		cmp.Compare(r.Created, s.Created),
		strings.Compare(r.Namespace, s.Namespace),
		strings.Compare(r.Name, s.Name),
	)
}

// parseEntry copies e into a record and reports whether it is valid. The level,
// policy and scope are set later, by Index.setVisibility.
func parseEntry(e *Entry, path string, errs *Errors) (*record, bool) {
	before := len(*errs)
	if e.Kind > Service {
		errs.addf(path+".kind", "unknown kind %d: use ServiceEntry or Service", uint8(e.Kind))
	}
	if len(e.Namespace) > maxLabelName || !isDNSLabel(e.Namespace) {
		errs.addf(path+".namespace", "%s is not a valid namespace name: write the entry's namespace", quote(e.Namespace))
	}
	if e.Name == "" {
		errs.addf(path+".name", "the name is missing: write the entry's name")
	}
	r := &record{Entry: *e, policy: -1}
	r.Hosts, r.Addresses, r.ExportTo = slices.Clone(e.Hosts), slices.Clone(e.Addresses), slices.Clone(e.ExportTo)
	for i, host := range e.Hosts {
		key, err := hostKey(host)
		if err != nil {
			errs.addf(fmt.Sprintf("%s.hosts[%d]", path, i), "%s: %w", quote(host), err)
		}
		r.hosts = append(r.hosts, key)
	}
	slices.Sort(r.hosts)
	r.hosts = slices.Compact(r.hosts)
	for i, address := range e.Addresses {
		if !address.IsValid() {
			errs.add(fmt.Sprintf("%s.addresses[%d]", path, i), prefixError(address))
			continue
		}
		r.addresses = append(r.addresses, canonicalPrefix(address))
	}
	slices.SortFunc(r.addresses, netip.Prefix.Compare)
	r.addresses = slices.Compact(r.addresses)
	return r, len(*errs) == before
}

// prefixError returns the error for an invalid prefix.
func prefixError(p netip.Prefix) error {
	if addr := p.Addr(); addr.IsValid() {
		return fmt.Errorf("the prefix of %v has an invalid length: write one from 0 to %d", addr, addr.BitLen())
	}
	return errors.New("the zero netip.Prefix is invalid: use ParseAddress")
}

// hostKey returns the lookup key for a host, which is its normalized name. The
// key for *.example.com is ".example.com", a suffix of every name that it
// matches.
func hostKey(host string) (string, error) {
	name, wildcard := strings.CutPrefix(host, "*.")
	if strings.Contains(name, "*") {
		return "", errors.New(`a wildcard must be the whole first label of a name: write one like *.example.com`)
	}
	parsed, err := hostname.ParseName(name)
	switch {
	case err != nil:
		return "", err
	case !wildcard:
		return parsed, nil
	case hostname.IsIP(parsed):
		return "", errors.New("an IP address cannot have a wildcard: write the address alone")
	case parsed == name:
		return host[1:], nil
	}
	return "." + parsed, nil
}

// hostOf is the inverse of hostKey.
func hostOf(key string) string {
	if strings.HasPrefix(key, ".") {
		return "*" + key
	}
	return key
}

// canonicalPrefix returns the lookup key for p. It clears the host bits and
// converts an IPv4-mapped prefix to IPv4.
func canonicalPrefix(p netip.Prefix) netip.Prefix {
	addr, bits := p.Addr(), p.Bits()
	if addr.Is4In6() && bits >= 96 {
		addr, bits = addr.Unmap(), bits-96
	}
	return netip.PrefixFrom(addr, bits).Masked()
}
