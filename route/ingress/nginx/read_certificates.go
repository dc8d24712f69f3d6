package nginx

// This file reads the annotations about client certificates.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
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
	c.ErrorPage = page.Text
	// The page only words a refusal, so one that cannot be used must not keep valid clients out.
	if valid && c.Validate() != nil {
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
	admitsEveryone := mode == "off" || mode == "optional_no_ca"
	canEnforce := o.cluster != nil && o.cluster.Enforce != nil
	if secret == "" || !admitsEveryone || o.Handles("auth-tls-secret") || !canEnforce {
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

// reportMissingAuthorities reports each Ingress that asks for client certificates on a host for which no Ingress
// in its scope has auth-tls-secret. The controller checks none then.
func reportMissingAuthorities(objects []*object) {
	const key = prefix + "auth-tls-verify-client"
	var hasAuthority map[[2]string]bool // by scope and host
	for _, o := range objects {
		for i := 0; i < len(o.paths) && o.annotations[certificateKey] != ""; i++ {
			if hasAuthority == nil {
				hasAuthority = make(map[[2]string]bool)
			}
			hasAuthority[[2]string{o.certificateScope(), o.paths[i].Host}] = true
		}
	}
	for _, o := range objects {
		lacksAuthority := func(p ingress.PathRule) bool { return !hasAuthority[[2]string{o.certificateScope(), p.Host}] }
		if o.annotations[key] == "on" && slices.ContainsFunc(o.paths, lacksAuthority) {
			p := o.Warn(CodeAccess, rewrite.Origin{Key: key}, "without auth-tls-secret no client certificate is checked: add that annotation, or remove this one")
			p.Nature, p.Err = ingress.Mistake, &cause.UnreadGuard{Key: key, Value: "on"}
		}
	}
}
