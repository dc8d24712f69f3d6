package nginx

// This file deals with client certificates and passthrough, which apply to a whole host.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/policy"
)

const (
	certificateKey = prefix + "auth-tls-secret"
	passthroughKey = prefix + "ssl-passthrough"
)

func isCertificate(p policy.Policy) bool { return p.Origin == certificateKey && p.Enforcer != nil }

func isPassthrough(p policy.Policy) bool { return p.Origin == passthroughKey && p.Handled }

func readClientCertificate(p *policyReader) policy.Spec {
	c := dialect.ReadClientCertificate(p)
	c.Depth, c.Headers = cmp.Or(p.Number(p.Option("auth-tls-verify-depth"), 1), 1), true
	c.PassOn, _ = strconv.ParseBool(p.Option("auth-tls-pass-certificate-to-upstream").Text)
	p.Check(p.Value, c)
	o, page, valid := ownerOf(p), p.Option("auth-tls-error-page"), c.Validate() == nil
	// The page only words a refusal, so one that cannot be used must not keep valid clients out.
	if c.ErrorPage = page.Text; valid && c.Validate() != nil {
		o.Warn(CodeValue, page.Origin(), "%v; clients without a valid certificate get 400", c.Validate())
		c.ErrorPage = ""
	}
	if !p.Handled() || o.Handles("auth-tls-match-cn") { // it is a guard of its own
		subject := p.Option("auth-tls-match-cn")
		c.Subject = subject.Text
		p.Check(subject, c)
	}
	return c
}

// readUnverified covers the two modes of auth-tls-secret that keep nobody out. The
// upstream still relies on the headers about the certificate.
func (o *object) readUnverified(annotations settings) {
	secret, mode := annotations.text(certificateKey), annotations[prefix+"auth-tls-verify-client"]
	if secret == "" || mode != "off" && mode != "optional_no_ca" || o.Handles("auth-tls-secret") || o.cluster == nil || o.cluster.Enforce == nil {
		return
	}
	c := &policy.ClientCertificate{Optional: true, AnyCA: true, Headers: true, PassOn: annotations.on(prefix+"auth-tls-pass-certificate-to-upstream", false)}
	d := dialect.Demand{Written: policy.Opaque{Name: "auth-tls-secret", Value: secret}, Spec: c, At: rewrite.Origin{Key: certificateKey}}
	c.CA = []policy.Secret{{Namespace: o.Source.Namespace, Name: strings.TrimPrefix(secret, o.Source.Namespace+"/")}}
	if namespace, name, ok := strings.Cut(secret, "/"); ok && o.AnyNamespace {
		c.CA[0] = policy.Secret{Namespace: namespace, Name: name}
	}
	if mode == "off" {
		d.Spec = &policy.Access{Withhold: c.HeaderNames()}
	}
	if !o.Offer(o.cluster, CodeAccess, d) {
		o.Fail(class.Guard, CodeAccess, d.At, "client certificates are unsupported in this proxy, and a client could forge the headers about its own: %v", dialect.Handle(""))
	}
}

// addCertificate makes the oldest client certificate that is enforced the host's.
func (s *server) addCertificate(o *object) {
	switch i := slices.IndexFunc(o.Policies, isCertificate); {
	case i < 0 || !o.hostWideCertificate:
	case s.clientCertificate == nil:
		s.clientCertificate = new(o.Policies[i])
	case s.clientCertificate.String() != o.Policies[i].String():
		o.Warn(CodeAccess, rewrite.Origin{Key: certificateKey}, "the controller uses only the oldest auth-tls settings of %.64s, but here clients of this Ingress have to satisfy both: make them the same", s.name)
	}
}

// placeCertificates puts the client certificates of l and of its host before its other
// policies, so that an authentication service gets their headers.
func (l *location) placeCertificates() {
	var first policy.List
	if i := slices.IndexFunc(l.Policies, isCertificate); i >= 0 {
		first = policy.List{l.Policies[i]}
	}
	if p := l.s.clientCertificate; p != nil && (first == nil || p.Required() && first[0].String() != p.String()) {
		first = append(first, *p)
	}
	if first == nil {
		return
	}
	if l.staysBelow(acmePath) && dialect.HasListedPrefix(l.p.Path, l.o.plainPaths) { // challenges arrive over http
		first = l.o.withPolicy(nil, &policy.Access{Withhold: (&policy.ClientCertificate{Headers: true}).HeaderNames()}, first[0])
	}
	l.Policies = append(first, slices.DeleteFunc(slices.Clone(l.Policies), isCertificate)...)
}

// choosePassthrough finds the location that gets the host's TLS connections. The
// controller skips all guards for them, but here a guard that cannot be applied to a
// connection keeps it from being passed on.
func (h *host) choosePassthrough() {
	i := slices.IndexFunc(h.leads, func(l *location) bool { return !l.o.rejected && slices.ContainsFunc(l.o.Policies, isPassthrough) })
	if i < 0 || !h.leads[i].o.passesTLSThrough {
		return
	}
	by, at := h.leads[i], rewrite.Origin{Key: passthroughKey}
	i = slices.IndexFunc(h.locations, func(l *location) bool { return l.p.Path == "/" && !l.fallback })
	if i < 0 || h.s.name == "" {
		by.Warn(CodeNoEffect, at, "connections are passed only to the path / of a named host, so TLS ends at the proxy: add the host and that path")
		return
	}
	root := h.locations[i]
	needsRequest := func(p policy.Policy) bool {
		a, ok := p.Spec.(*policy.Access)
		return p.Required() && !isPassthrough(p) && !(ok && a.Basic == nil && a.External == nil && root.Policies.Covers(policy.List{p}))
	}
	for _, l := range h.locations {
		if l.Closed() || slices.ContainsFunc(l.Policies, needsRequest) || slices.ContainsFunc(l.s.snippetsOf(l.o), (*script).withholds) {
			by.Error(CodeAccess, at, "passthrough would skip a guard of this host, so TLS ends at the proxy: keep only source ranges, and the same on all paths")
			by.Relate(l.Source)
			return
		}
	}
	if !root.p.Backend.Invalid {
		h.passthrough = root
	}
}
