package rewritetest

// The hosts of rules and options, as a request has to spell them.

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
)

// inPunycode converts each label by itself, so that parameters and wildcards can stand among them.
func inPunycode(host string) string {
	labels := strings.Split(host, ".")
	for i := range labels {
		labels[i] = hostname.Punycode(labels[i])
	}
	return strings.Join(labels, ".")
}

// sampleHost returns a host that one of the entries allows.
func sampleHost(r *rand.Rand, allowedHosts []string) string {
	return strings.Replace(pick(r, allowedHosts), "*", "a", 1)
}

// chooseAllowedHost returns the first template of RewriteURL with text for the parameters that go into
// the new host, so that this is an allowed one. It leaves some as they are, for the rule to refuse.
func chooseAllowedHost(r *rand.Rand, from, to string, allowedHosts []string) string {
	host, _, _ := strings.Cut(to, "/")
	if len(allowedHosts) == 0 || !strings.Contains(host, "{") || oneIn(r, 4) {
		return from
	}
	pattern, start := labelsFromTheEnd(inPunycode(host)), r.IntN(len(allowedHosts))
	for i := range allowedHosts {
		allowed := labelsFromTheEnd(allowedHosts[(start+i)%len(allowedHosts)])
		if values, fits := valuesFor(pattern, allowed); fits {
			return strings.NewReplacer(values...).Replace(from)
		}
	}
	return from
}

func labelsFromTheEnd(host string) []string {
	name, _ := hostname.Split(host)
	labels := strings.Split(strings.TrimSuffix(name, "."), ".")
	slices.Reverse(labels)
	return labels
}

// valuesFor returns the parameters of pattern, each followed by the label of allowed in its place.
func valuesFor(pattern, allowed []string) (values []string, fits bool) {
	for i := range min(len(pattern), len(allowed)) {
		switch {
		case allowed[i] == "*":
			return values, true
		case strings.HasPrefix(pattern[i], "{"):
			asRemainder := strings.TrimSuffix(pattern[i], "}") + "...}"
			values = append(values, pattern[i], allowed[i], asRemainder, allowed[i])
		case !strings.EqualFold(pattern[i], allowed[i]):
			return nil, false
		}
	}
	return values, len(pattern) == len(allowed)
}
