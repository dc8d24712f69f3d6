package ingress

// Backends that list their addresses.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// lacksUpstream reports whether b has addresses and no name for them.
func (b *Backend) lacksUpstream() bool { return b.Upstream == "" && len(b.Addresses) > 0 }

// nameAfterAddresses gives b an Upstream if it lacks one. The choice does not depend on the order
// of the addresses, because the name identifies the backend in splits and comparisons.
func (b *Backend) nameAfterAddresses() {
	if b.lacksUpstream() {
		b.Upstream = slices.Min(b.Addresses)
	}
}

// withUpstreams returns e, or a copy if some of its backends have to be named.
func (e *Entry) withUpstreams() *Entry {
	for b := range e.AllBackends() {
		if b.lacksUpstream() {
			return e.copyWithUpstreams()
		}
	}
	return e
}

func (e *Entry) copyWithUpstreams() *Entry {
	named := *e
	named.Backends, named.ErrorPages, named.Mirrors = slices.Clone(e.Backends), slices.Clone(e.ErrorPages), slices.Clone(e.Mirrors)
	for i, b := range named.Backends {
		if b.Fallback != nil {
			named.Backends[i].Fallback = new(*b.Fallback)
		}
	}
	for b := range named.AllBackends() {
		b.nameAfterAddresses()
	}
	return &named
}

// describeAddresses ignores their order, which only decides whose turn comes first.
func describeAddresses(b *Backend) string {
	if len(b.Addresses) == 0 || len(b.Addresses) == 1 && b.Addresses[0] == b.Upstream {
		return ""
	}
	return strings.Join(slices.Sorted(slices.Values(b.Addresses)), ", ")
}

func (c *compiler) checkAddresses(b *Backend) {
	seen := make(map[string]bool, len(b.Addresses))
	for i, address := range b.Addresses {
		if err := checkAddress(address); err != nil {
			c.check(item("addresses", i), err)
		} else if seen[address] {
			c.fault(item("addresses", i), "%.64q is listed twice: remove one, or give it a backend of its own with a weight", address)
		}
		seen[address] = true
	}
}

func checkAddress(address string) error {
	if _, port := hostname.Split(address); port == "" || !hostname.Check(address) {
		return fmt.Errorf("%.64q is not an address: write host:port", address)
	}
	return nil
}
