package dialect

import (
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// Items splits the value at a separator. It returns the items that are not
// blank, without surrounding white space, and their positions.
func (v Value) Items(separator string) iter.Seq2[rewrite.Origin, string] {
	return func(yield func(rewrite.Origin, string) bool) {
		at := v.Origin()
		for part := range strings.SplitSeq(v.Raw, separator) {
			if item := strings.TrimSpace(part); item != "" && !yield(Advance(at, strings.Index(part, item)), item) {
				return
			}
			at.Offset += len(part) + len(separator)
		}
	}
}

// Advance returns the position n bytes after at.
func Advance(at rewrite.Origin, n int) rewrite.Origin {
	at.Offset += n
	return at
}

// Hosts returns the distinct host names and wildcards of a comma-separated list.
// It reports and skips those that are invalid or exceed the limit.
func (r *Report) Hosts(v Value, limit int, code ingress.Code) []string {
	var hosts []string
	for at, item := range v.Items(",") {
		name, wildcard := strings.CutPrefix(item, "*.")
		host, err := hostname.ParseName(name)
		if wildcard {
			host = "*." + host
		}
		switch {
		case err != nil:
			r.Error(code, at, "%.64q is not a valid host and is not served: %v", item, err)
		case slices.Contains(hosts, host):
		case len(hosts) == limit:
			r.Error(code, at, "only the first %d hosts are served: move the rest to another Ingress", limit)
			return hosts
		default:
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// HasListedPrefix reports whether path begins with an item of a comma-separated list.
func HasListedPrefix(path, list string) bool {
	for item := range strings.SplitSeq(list, ",") {
		item = strings.TrimSpace(item)
		if item != "" && strings.HasPrefix(path, item) {
			return true
		}
	}
	return false
}
