package browser

// This file tells the hosts of a configuration from those of others, and hosts from file names.

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/text/hostname"
)

// Hosts is a set of the canonical hosts of routes, wildcards included.
type Hosts struct {
	Names    map[string]bool
	AnyDepth bool // a wildcard matches any number of labels
}

// Has reports whether a canonical host is in the set, or a wildcard for it. One with a port never is.
func (h Hosts) Has(host string) bool {
	for wider := range hostname.Wider(host) {
		if wider != "" && h.Names[wider] {
			return true
		}
		if wider != host && !h.AnyDepth {
			break
		}
	}
	return false
}

// endings are the last labels that are common in hosts and rare in the names of files. That leaves
// out md, pl, py, sh and zip.
var endings = strings.Fields(`com org net edu gov int info biz io dev co eu example internal localhost
	at au be br ca ch cn cz de dk es fi fr gr hu ie it jp kr mx nl no nz pt ru se tv ua uk us za`)

// fileOrVersion matches names such as index.html.de and 2.0.dev, whatever their last label is.
var fileOrVersion = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\.(?:s?html?|php|txt|pdf|json|ya?ml|xml|conf|env)\.\w+$|^v?\d+\.\d+\.\w+$|^v\d+\.\w+$`)
})

// LeadingHost returns the first segment of a location without a scheme if that is plainly a host,
// as in www.shop.example/start, and otherwise "".
func (h Hosts) LeadingHost(location string) string {
	first := location
	if end := strings.IndexAny(location, "/?#"); end >= 0 {
		first = location[:end]
	}
	if first == "" || strings.HasSuffix(first, ":") {
		return ""
	}
	host, err := hostname.Parse(first)
	if err != nil {
		return ""
	}
	name, port := hostname.Split(host)
	labels := strings.Split(name, ".")
	switch {
	case name == "localhost", hostname.IsIP(name):
	case len(labels) == 1: // a folder, or a scheme as in tel:110
		return ""
	case port != "", h.Has(name):
	case fileOrVersion().MatchString(name):
		return ""
	case labels[0] == "www" && len(labels) > 2:
	case !slices.Contains(endings, labels[len(labels)-1]):
		return ""
	}
	return first
}
