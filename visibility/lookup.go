package visibility

// Which entry a name or an address is for a client.

import (
	"net/netip"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
)

// maxName is how many bytes a name has at most: RFC 1035 section 2.3.4. Longer
// ones are not looked at.
const maxName = 253

// LookupHost resolves a host name for a client in the namespace clientNS, which
// is "" if [Unknown]. Case, a port and a trailing dot are ignored.
//
// Among the visible entries it prefers the client's own namespace, then
// Kubernetes Services, then the oldest, then namespace and name. If none is
// visible it tries wildcards, longest first. A wildcard matches subdomains of
// any depth but not the domain itself.
//
// A false result means not found rather than forbidden, so forward the query
// upstream. LookupHost does not allocate, and hidden entries add no cost.
func (x *Index) LookupHost(host, clientNS string) (Ref, bool) {
	return x.byName(host, clientNS, false).ref()
}

// LookupDNS is like LookupHost, but skips entries that have no address, unless
// their name ends in ".svc." and the cluster domain.
func (x *Index) LookupDNS(name, clientNS string) (Ref, bool) {
	return x.byName(name, clientNS, true).ref()
}

// LookupAddr resolves an address for a client in the namespace clientNS. Exact
// addresses come first, with the precedence of [Index.LookupHost], then the
// longest prefix in the client's namespace, then the longest canonical prefix.
// IPv4-mapped addresses are treated as IPv4, and zones are ignored. Unlike in
// ztunnel, an entry is found even if its host is shadowed within its namespace.
//
// A false result means that the traffic should be passed through. LookupAddr
// does not allocate; its cost depends on the number of distinct prefix lengths.
func (x *Index) LookupAddr(addr netip.Addr, clientNS string) (Ref, bool) {
	return x.byAddress(addr, clientNS).ref()
}

func (r *record) ref() (Ref, bool) {
	if r == nil {
		return Ref{}, false
	}
	return r.Ref, true
}

// sees reports whether there is anything that the client could see.
func (x *Index) sees(client string) bool {
	return x != nil && x.entries != nil && (client != "" || x.unknown != UnknownDeny)
}

func (x *Index) byName(host, client string, dns bool) *record {
	name, ok := searchName(host)
	if !ok || !x.sees(client) {
		return nil
	}
	for i := range len(name) {
		if 'A' <= name[i] && name[i] <= 'Z' {
			var buf [maxName]byte
			return find(x, lower(buf[:0], name), client, dns)
		}
	}
	return find(x, name, client, dns)
}

// searchName returns the name in host[:port] as it is to be searched, but for
// its case.
func searchName(host string) (string, bool) {
	name, _ := hostname.Split(host)
	name = strings.TrimSuffix(name, ".")
	return name, name != "" && len(name) <= maxName && name[0] != '.' // which begins the key of a wildcard
}

func lower(dst []byte, s string) []byte {
	for i := range len(s) {
		c := s[i]
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		dst = append(dst, c)
	}
	return dst
}

// find searches a name in lower case, and then what begins with each of its
// dots as a wildcard. It takes bytes for names that had to be put in lower
// case, of which no string is made.
func find[T string | []byte](x *Index, name T, client string, dns bool) *record {
	hash := x.hashName(client)
	for i := 0; i < len(name); i++ {
		if i > 0 && (name[i] != '.' || !x.wildcards.has(len(name)-i)) {
			continue
		}
		s := hostSlotOf(x, name[i:])
		if s == nil {
			continue
		}
		if r, _ := s.viewOf(dns).pick(client, hash, x.unknown == UnknownAll); r != nil {
			return r
		}
	}
	return nil
}

func hostSlotOf[T string | []byte](x *Index, name T) *hostSlot {
	if name, ok := any(name).([]byte); ok {
		return x.hostBytes(name)
	}
	return x.host(string(name))
}

func (x *Index) byAddress(addr netip.Addr, client string) *record {
	if !addr.IsValid() || !x.sees(client) {
		return nil
	}
	addr = addr.Unmap()
	return x.at(netip.PrefixFrom(addr, addr.BitLen()), client) // which has no zone
}

// at returns what a client gets of the addresses in a canonical prefix for
// which no entry has a longer one.
func (x *Index) at(p netip.Prefix, client string) *record {
	hash := x.hashName(client)
	all := x.unknown == UnknownAll
	if p.IsSingleIP() {
		if s := x.address(p); s != nil {
			if r, _ := s.view.pick(client, hash, all); r != nil {
				return r
			}
		}
	}
	var longest *record
	for _, bits := range x.lengthsOf(p).desc {
		if bits > p.Bits() {
			continue
		}
		s := x.address(netip.PrefixFrom(p.Addr(), bits).Masked())
		if s == nil {
			continue
		}
		r, own := s.view.pick(client, hash, all)
		if own {
			return r
		}
		if longest == nil {
			longest = r
		}
	}
	return longest
}

// lengthsOf returns the lengths of the prefixes of p's family.
func (x *Index) lengthsOf(p netip.Prefix) *lengths {
	if p.Addr().Is4() {
		return &x.prefixes[0]
	}
	return &x.prefixes[1]
}
