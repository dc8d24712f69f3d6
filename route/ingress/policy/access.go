package policy

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/text/token"
)

// Access admits clients by their address, by a password, or by the answer of
// another service. Each part is optional, and they are checked in that order.
type Access struct {
	// Allow, unless it is empty, admits only these addresses. Deny takes precedence.
	Allow Networks `json:"allow,omitempty"`
	Deny  Networks `json:"deny,omitempty"`
	// AddressHeader is the header in which a load balancer names the client, such as
	// X-Forwarded-For. If the proxy does not trust its peer, then the peer and every
	// address in this header have to be admitted. Otherwise a list that includes the
	// load balancer would admit everyone.
	AddressHeader string `json:"address_header,omitempty"`
	// Status is the answer to an address that is refused. The default is 403.
	Status int `json:"status,omitempty"`

	Basic    *BasicAuth    `json:"basic,omitempty"`
	External *ExternalAuth `json:"external,omitempty"`

	// Any admits a request as soon as Allow, Basic or External does.
	Any bool `json:"any,omitempty"`
	// Withhold lists headers of the client that the upstream does not get.
	Withhold []string `json:"withhold,omitempty"`
}

// A Verdict is what an [Access] policy makes of a client's address.
type Verdict string

// The verdicts.
const (
	Refused    Verdict = "refused"
	Admitted   Verdict = "admitted"
	NeedsLogin Verdict = "needs login" // Basic or External decides
)

// Decide returns the verdict for a client. An invalid addr stands for an unknown
// client, who is on no allow list and might be on any deny list.
func (a *Access) Decide(addr netip.Addr) Verdict {
	refused := len(a.Allow) > 0 && !a.Allow.Contains(addr) || len(a.Deny) > 0 && (!addr.IsValid() || a.Deny.Contains(addr))
	switch login := a.Basic != nil || a.External != nil; {
	case refused && !(login && a.Any):
		return Refused
	case !login, a.Any && !refused && len(a.Allow) > 0:
		return Admitted
	}
	return NeedsLogin
}

// HeaderNames returns the headers that the upstream must never get from the client:
// those of Withhold, and those in which a login names the user.
func (a *Access) HeaderNames() []string {
	names := slices.Clip(a.Withhold)
	if a.Basic != nil && a.Basic.UserHeader != "" {
		names = append(names, a.Basic.UserHeader)
	}
	if a.External != nil {
		names = append(names, a.External.ResponseHeaders...)
	}
	return names
}

// Kind returns "access".
func (*Access) Kind() string { return "access" }

// Required reports whether a does more than withhold headers.
func (a *Access) Required() bool {
	return len(a.Allow)+len(a.Deny) > 0 || a.Basic != nil || a.External != nil
}

func (a *Access) isEmpty() bool { return !a.Required() && len(a.Withhold) == 0 }

// Validate implements [Spec].
func (a *Access) Validate() error {
	if a.isEmpty() {
		return errors.New("the list is empty: write addresses, or networks such as 192.0.2.0/24")
	}
	return cmp.Or(
		at("allow", a.Allow.validate()),
		at("deny", a.Deny.validate()),
		checkStatus(a.Status),
		at("basic", a.Basic.validate()),
		at("external", a.External.validate()),
		at("address_header", checkHeaders(a.AddressHeader)),
		at("withhold", checkHeaders(a.Withhold...)),
	)
}

// String implements [Spec].
func (a *Access) String() string {
	address := when(a.AddressHeader != "", " by %s", a.AddressHeader) + when(a.Status != 0 && a.Status != 403, " (refusing with %d)", a.Status)
	parts := slices.DeleteFunc([]string{
		when(len(a.Allow) > 0, "allow %v%s", a.Allow, address),
		when(len(a.Deny) > 0, "deny %v%s", a.Deny, address),
		a.Basic.describe(),
		a.External.describe(),
		when(len(a.Withhold) > 0, "withhold %s", headerList(a.Withhold)),
	}, func(s string) bool { return s == "" })
	if a.Any {
		return "any of (" + strings.Join(parts, "; ") + ")"
	}
	return strings.Join(parts, "; ")
}

// A Secret names a Kubernetes Secret.
type Secret struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// String returns namespace/name.
func (s Secret) String() string { return s.Namespace + "/" + s.Name }

func (s Secret) validate() error {
	switch {
	case s.Name == "":
		return errors.New("the name of the Secret is missing: write one")
	case s.Namespace == "":
		return fmt.Errorf("the namespace of the Secret %.64q is missing: write one", s.Name)
	case !token.Is(s.Namespace) || !token.Is(s.Name):
		return fmt.Errorf("%.128q is not a valid namespace and name of a Secret: write lower-case letters, digits and hyphens", s)
	}
	return nil
}

// BasicAuth is HTTP basic authentication. It has either a Secret or Users.
type BasicAuth struct {
	Secret Secret `json:"secret"`
	// Key is the key of the Secret that holds an htpasswd file, or "*" for its only
	// key. If it is empty, each key is a user and its value is a password hash.
	Key   string `json:"key,omitempty"`
	Realm string `json:"realm,omitempty"`
	// UserHeader, if set, tells the upstream the user's name.
	UserHeader string `json:"user_header,omitempty"`
	// Lenient accepts two kinds of lines as nginx does: a password after {PLAIN}, and a
	// user without a hash, who cannot log in.
	Lenient bool `json:"lenient,omitempty"`
	// Users names the lines of an htpasswd file, which the proxy has to supply; see
	// guard.Options.Users. It is a name such as "staff", and not a path.
	Users string `json:"users,omitempty"`
}

func (b *BasicAuth) validate() error {
	switch {
	case b == nil:
		return nil
	case strings.ContainsFunc(b.Realm, unicode.IsControl):
		return at("realm", errors.New("the realm has a control character: write one line of text"))
	}
	return cmp.Or(b.validateSource(), at("user_header", checkHeaders(b.UserHeader)))
}

// validateSource reports why b does not say where its users come from.
func (b *BasicAuth) validateSource() error {
	switch hasSecret := b.Secret != (Secret{}); {
	case b.Users == "" && !hasSecret:
		return errors.New("users is missing: write the name under which the proxy has an htpasswd file, or write a secret")
	case b.Users == "":
		return at("secret", b.Secret.validate())
	case hasSecret || b.Key != "":
		return errors.New("users takes the place of secret and key: write one or the other")
	case !token.Is(b.Users):
		return at("users", fmt.Errorf("%.64q is not a name: write one such as staff, and give the proxy the htpasswd file under that name", b.Users))
	}
	return nil
}

func (b *BasicAuth) describe() string {
	if b == nil {
		return ""
	}
	source := when(b.Users != "", " of the users %q", b.Users) + when(b.Secret != Secret{}, " with Secret %v", b.Secret)
	return "basic authentication" + source + when(b.Key != "", ", key %q", b.Key) +
		when(b.Realm != "", ", realm %q", b.Realm) + when(b.UserHeader != "", ", user in %s", b.UserHeader) + when(b.Lenient, ", plain passwords allowed")
}

// checkHeaders validates the names that are not empty.
func checkHeaders(names ...string) error {
	for _, name := range names {
		if name != "" && (!token.Is(name) || token.IsFraming(name)) {
			return fmt.Errorf("%.64q is not a header that can be passed on: write a name such as X-Auth-Request-User", name)
		}
	}
	return nil
}

func headerList(names []string) string {
	return strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(strings.ToLower(strings.Join(names, " "))))), " ")
}
