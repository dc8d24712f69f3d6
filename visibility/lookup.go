package visibility

// This file resolves a host or an address for a client.

import (
	"net/netip"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// maxName is the longest DNS name in bytes (RFC 1035 section 2.3.4). Longer
// names are never found.
const maxName = 253

// LookupHost resolves a host name for a client in the namespace clientNS, which
// is "" if [Unknown]. Case, a port and a trailing dot are ignored.
//
// Among the visible entries it prefers the client's own namespace, then
// Kubernetes Services, then the oldest, then namespace and name. If none is
// visible it tries wildcards, longest first. A wildcard matches subdomains of
// any depth but not the domain itself.
//
// Two options change that order. A [Gateway] does not prefer every entry of its
// own namespace. With [UnknownAll], an unknown client gets an entry that everyone
// may see, if the name has one, before any that only some may see.
//
// A false result means not found rather than forbidden, so forward the query
// upstream. LookupHost does not allocate, and hidden entries add no cost.
func (x *Index) LookupHost(host, clientNS string) (Ref, bool) {
	return x.byName(host, clientNS, false).ref()
}

// LookupDNS is like LookupHost, but skips entries that have no address, unless
// their name ends in ".svc." and the cluster domain. On [Ambient], an entry that it
// skips still shadows the other entries of its namespace for that host.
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

// servesClient reports whether a lookup for client can succeed at all.
func (x *Index) servesClient(client string) bool {
	return x != nil && x.entries != nil && (client != "" || x.unknown != UnknownDeny)
}

func (x *Index) byName(host, client string, dns bool) *record {
	name, ok := searchName(host)
	if !ok || !x.servesClient(client) {
		return nil
	}
	for i := range len(name) {
		if 'A' <= name[i] && name[i] <= 'Z' {
			var buf [maxName]byte
			return resolveName(x, appendLower(buf[:0], name), client, dns)
		}
	}
	return resolveName(x, name, client, dns)
}

// searchName strips the port and the trailing dot from host, and reports
// whether the rest can be looked up. It does not change the case.
func searchName(host string) (string, bool) {
	name, _ := hostname.Split(host)
	name = strings.TrimSuffix(name, ".")
	return name, name != "" && len(name) <= maxName && name[0] != '.' // a leading dot marks a wildcard key
}

func appendLower(dst []byte, s string) []byte {
	for i := range len(s) {
		c := s[i]
		if 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		dst = append(dst, c)
	}
	return dst
}

// resolveName looks up a lower-case name, and then its wildcards from longest
// to shortest. It also accepts bytes, so that a name can be converted to lower
// case on the stack.
func resolveName[T string | []byte](x *Index, name T, client string, dns bool) *record {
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
	if !addr.IsValid() || !x.servesClient(client) {
		return nil
	}
	addr = addr.Unmap()
	return x.resolvePrefix(netip.PrefixFrom(addr, addr.BitLen()), client) // PrefixFrom drops the zone
}

// resolvePrefix returns the record that a client gets for the addresses in the
// canonical prefix p, or nil. It ignores entries for prefixes longer than p.
func (x *Index) resolvePrefix(p netip.Prefix, client string) *record {
	hash := x.hashName(client)
	unknownAll := x.unknown == UnknownAll
	if p.IsSingleIP() {
		if s := x.address(p); s != nil {
			if r, _ := s.view.pick(client, hash, unknownAll); r != nil {
				return r
			}
		}
	}
	var longest *record
	for _, bits := range x.lengthsOf(p).inUse {
		if bits > p.Bits() {
			continue
		}
		s := x.address(netip.PrefixFrom(p.Addr(), bits).Masked())
		if s == nil {
			continue
		}
		r, own := s.view.pick(client, hash, unknownAll)
		if own {
			return r
		}
		if longest == nil {
			longest = r
		}
	}
	return longest
}

// lengthsOf returns the prefix lengths in use for p's address family.
func (x *Index) lengthsOf(p netip.Prefix) *keyLengths {
	if p.Addr().Is4() {
		return &x.prefixes[0]
	}
	return &x.prefixes[1]
}
