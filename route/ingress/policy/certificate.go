package policy

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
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
	// AnyCA also admits certificates of other authorities, for the upstream to judge.
	AnyCA bool `json:"any_ca,omitempty"`
	// Subject, if set, is a regular expression that has to match a part of the
	// certificate's subject, such as "CN=ann,O=Shop". Other clients get 403.
	Subject string `json:"subject,omitempty"`
	// ErrorPage, if set, is the URL to which a client without a valid certificate is
	// redirected instead of getting 400.
	ErrorPage string `json:"error_page,omitempty"`
	// Headers tells the upstream the result, the subject and the issuer as ingress-nginx
	// does, and PassOn adds the certificate itself.
	Headers bool `json:"headers,omitempty"`
	PassOn  bool `json:"pass_on,omitempty"`
}

// HeaderNames returns the headers that describe the certificate, and that the upstream
// must therefore never get from the client.
func (c *ClientCertificate) HeaderNames() []string {
	if !c.Headers {
		return nil
	}
	return []string{"Ssl-Client-Verify", "Ssl-Client-Subject-Dn", "Ssl-Client-Issuer-Dn", "Ssl-Client-Cert"}
}

var fixedURL = regexp.MustCompile(`^https?://[!#%-~]+$`)

// Kind returns "client_certificate".
func (*ClientCertificate) Kind() string { return "client_certificate" }

// Required returns true.
func (*ClientCertificate) Required() bool { return true }

// Validate implements [Spec].
func (c *ClientCertificate) Validate() (err error) {
	switch {
	case len(c.CA) == 0:
		return errors.New("ca is missing: name the Secret of an authority")
	case c.Depth < 0:
		return at("depth", fmt.Errorf("a depth of %d is not valid: write 0 or more", c.Depth))
	case c.ErrorPage != "" && !fixedURL.MatchString(c.ErrorPage):
		return at("error_page", cause.Unsupportedf("%.64q is unsupported as an error page: write an http or https URL without variables", c.ErrorPage))
	}
	for _, s := range c.CA {
		err = cmp.Or(err, at("ca", s.validate()))
	}
	return cmp.Or(err, at("subject", checkPattern(c.Subject)))
}

// String implements [Spec].
func (c *ClientCertificate) String() string {
	names := make([]string, len(c.CA))
	for i, s := range c.CA {
		names[i] = s.String()
	}
	slices.Sort(names)
	return when(c.Optional, "optional ") + "client certificate of the CA in Secret " + strings.Join(names, " or ") + when(c.Depth > 0, ", depth %d", c.Depth) +
		when(c.AnyCA, ", or of any other") + when(c.Subject != "", ", subject matching %q", c.Subject) + when(c.ErrorPage != "", ", else to %s", c.ErrorPage) +
		when(c.Headers, ", described in headers") + when(c.PassOn, ", passed on")
}
