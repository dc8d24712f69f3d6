package ingress

// Mode: whose rules hold where a controller and Kubernetes disagree.

import "fmt"

// A Mode selects whose behaviour a dialect follows where its controller departs
// from Kubernetes. Zero and unknown values mean Strict. Each dialect documents
// the differences.
type Mode int8

const (
	// Strict follows the Kubernetes rules and treats each Ingress independently, except that a
	// demand for client certificates can also cover the other Ingresses of its host and namespace.
	Strict Mode = iota
	// Compat reproduces the controller's behaviour, including its quirks.
	Compat
)

// String returns the mode in lower case, or Mode(n) for one that is neither.
func (m Mode) String() string { return nameOf(m, "Mode", "strict", "compat") }

// nameOf returns the name of a constant that counts from 0, or typ(n) if it has
// none.
func nameOf[T ~int8](n T, typ string, names ...string) string {
	if n < 0 || int(n) >= len(names) {
		return fmt.Sprintf("%s(%d)", typ, int8(n))
	}
	return names[n]
}
