package policy

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// ClientCertificate admits clients whose TLS certificate one of some authorities
// has signed.
type ClientCertificate struct {
	// CA names the Secrets with the certificates of the authorities.
	CA []Secret `json:"ca"`
	// Optional also admits clients that show no certificate.
	Optional bool `json:"optional,omitempty"`
	// Depth, unless it is 0, limits the intermediate certificates of a chain.
	Depth int `json:"depth,omitempty"`
}

// Kind returns "client_certificate".
func (*ClientCertificate) Kind() string { return "client_certificate" }

// Required returns true.
func (*ClientCertificate) Required() bool { return true }

// Validate implements [Spec].
func (c *ClientCertificate) Validate() (err error) {
	if len(c.CA) == 0 || c.Depth < 0 {
		return errors.New("the authority is missing or the depth is negative: name a Secret, and write a depth of 0 or more")
	}
	for _, s := range c.CA {
		err = cmp.Or(err, s.validate())
	}
	return err
}

// String implements [Spec].
func (c *ClientCertificate) String() string {
	names := make([]string, len(c.CA))
	for i, s := range c.CA {
		names[i] = s.String()
	}
	slices.Sort(names)
	return when(c.Optional, "optional ") + "client certificate of the CA in Secret " + strings.Join(names, " or ") + when(c.Depth > 0, ", depth %d", c.Depth)
}
