package ingress

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// A Verification says how the certificate of an https backend must be checked. A
// proxy that cannot do so must not forward to the backend.
type Verification struct {
	// CA holds the trusted certificates as PEM. If it is empty, they are the system's.
	CA string `json:"ca,omitempty"`
	// The certificate must be valid for one of the Hosts or have one of the URIs as a
	// subject alternative name. If both are empty, it must be valid for the server name.
	Hosts []string `json:"hosts,omitempty"`
	URIs  []string `json:"uris,omitempty"`
}

// String describes v, with a digest in place of the CA. It returns "" if v is nil.
func (v *Verification) String() string {
	if v == nil {
		return ""
	}
	p := phrases{"verified with the system's CAs"}
	if v.CA != "" {
		p[0] = fmt.Sprintf("verified with CA %.16x", sha256.Sum256([]byte(v.CA)))
	}
	p.addIf(len(v.Hosts) > 0, fmt.Sprintf("hosts %q", v.Hosts))
	p.addIf(len(v.URIs) > 0, fmt.Sprintf("URIs %q", v.URIs))
	return strings.Join(p, ", ")
}
