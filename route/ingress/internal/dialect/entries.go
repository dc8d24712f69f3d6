package dialect

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// NewTranslation returns a translation with room for an entry for each path.
// Entries are large, so growing their slice is much of what translating costs.
func NewTranslation(list []*ingress.Ingress) ingress.Translation {
	n := 0
	for _, in := range list {
		for i := 0; in != nil && i < len(in.Rules); i++ {
			n += len(in.Rules[i].Paths)
		}
	}
	return ingress.Translation{Entries: slices.Grow([]ingress.Entry(nil), n)}
}

// Part returns the source of a further entry that is made from the same place.
func Part(source ingress.Source, name string) ingress.Source {
	source.Part = strings.TrimSpace(source.Part + " " + name)
	return source
}

// AppRoot returns the entry for the annotation app-root, which redirects the path / of a host.
func AppRoot(source ingress.Source, root route.Pattern, to *ingress.Redirect) ingress.Entry {
	return ingress.Entry{Source: Part(source, controllers.PartAppRoot), Role: ingress.RoleAppRoot, Pattern: root, Redirect: to}
}

// An HTTPS is a redirect from http to https.
type HTTPS struct {
	Status int
	Port   string // empty for the default port
	Origin rewrite.Origin
}

// Entry returns the entry that redirects the http requests of e.
func (h HTTPS) Entry(e *ingress.Entry, part string) ingress.Entry {
	to := ingress.Entry{Source: Part(e.Source, part), Role: e.Role, Pattern: e.Pattern, When: e.When}
	to.When.Scheme = "http"
	to.Redirect = &ingress.Redirect{Status: h.Status, Rules: []rewrite.Rule{
		{Action: rewrite.SetScheme("https"), Origin: h.Origin},
		{Action: rewrite.SetPort(h.Port), Origin: h.Origin},
	}}
	return to
}

// HostKey returns one spelling for all letter cases and alphabets of a host.
func HostKey(host string) string {
	if strings.ContainsFunc(host, func(r rune) bool { return r >= utf8.RuneSelf }) {
		name := strings.TrimPrefix(host, "*.")
		if ascii, err := hostname.ParseName(name); err == nil {
			return strings.TrimSuffix(host, name) + ascii
		}
	}
	return strings.ToLower(host)
}

// WildcardOf returns the wildcard that covers host, or else host itself.
func WildcardOf(host string) string {
	if _, parent, ok := strings.Cut(host, "."); ok {
		return "*." + parent
	}
	return host
}

// TLSHosts returns a function that answers as in.HasTLS does, in time that does not
// grow with the number of hosts.
func TLSHosts(in *ingress.Ingress) func(host string) bool {
	if len(in.TLS) == 0 {
		return func(string) bool { return false }
	}
	all, names := false, make(map[string]bool)
	for _, tls := range in.TLS {
		all = all || len(tls.Hosts) == 0
		for _, host := range tls.Hosts {
			names[HostKey(host)] = true
		}
	}
	return func(host string) bool {
		host = HostKey(host)
		dot := strings.IndexByte(host, '.')
		return all || names[host] || dot > 0 && names["*"+host[dot:]]
	}
}

// ServiceAnnotations returns the annotations of a Service, if c knows them.
func ServiceAnnotations(c *ingress.Cluster, s ingress.Service) map[string]string {
	if c == nil || c.Service == nil || s.Name == "" {
		return nil
	}
	info, _ := c.Service(s.Namespace, s.Name)
	return info.Annotations
}

// KeepsHTTPS reports whether hosts have https without spec.tls. c may be nil.
func KeepsHTTPS(c *ingress.Cluster) bool { return c != nil && c.AlwaysHTTPS }

// IsMapped reports whether c names the dialect of in's class, as an IngressClass
// does. Annotations then have no say in which controller is meant.
func IsMapped(in *ingress.Ingress, c *ingress.Cluster) bool {
	written, _ := new(ingress.Cluster).Class(in)
	return c != nil && c.Classes[written] != ""
}
