package rewritetest

// The hosts of rules and options, as a request has to spell them.

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
)

// inPunycode converts each label by itself, so that parameters and wildcards can stand among them.
func inPunycode(host string) string {
	labels := strings.Split(host, ".")
	for i := range labels {
		labels[i] = hostname.Punycode(labels[i])
	}
	return strings.Join(labels, ".")
}

// allowedHosts are those of rewrite.Options, read once for all requests. The zero value has none.
type allowedHosts struct {
	names   []string         // in Punycode
	labels  [][]string       // of each name, from the end
	fitting map[string][]int // for the new host of a template, the indexes of the names that it can become
}

func newAllowedHosts(entries []string) allowedHosts {
	a := allowedHosts{fitting: make(map[string][]int)}
	for _, entry := range entries {
		name := inPunycode(entry)
		a.names, a.labels = append(a.names, name), append(a.labels, labelsFromTheEnd(name))
	}
	return a
}

// sample returns a host that one of the entries allows.
func (a allowedHosts) sample(r *rand.Rand) string {
	return strings.Replace(pick(r, a.names), "*", "a", 1)
}

// choose returns the first template of RewriteURL with text for the parameters that go into
// the new host, so that this is an allowed one. It leaves some as they are, for the rule to refuse.
func (a allowedHosts) choose(r *rand.Rand, from, to string) string {
	host, _, _ := strings.Cut(to, "/")
	if len(a.names) == 0 || !strings.Contains(host, "{") || oneIn(r, 4) {
		return from
	}
	pattern, start := labelsFromTheEnd(inPunycode(host)), r.IntN(len(a.names))
	fitting, isKnown := a.fitting[host]
	for i := 0; !isKnown && i < len(a.labels); i++ {
		if _, fits := valuesFor(pattern, a.labels[i]); fits {
			fitting = append(fitting, i)
		}
	}
	a.fitting[host] = fitting
	if len(fitting) == 0 {
		return from
	}
	next, _ := slices.BinarySearch(fitting, start)
	values, _ := valuesFor(pattern, a.labels[fitting[next%len(fitting)]])
	return strings.NewReplacer(values...).Replace(from)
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
