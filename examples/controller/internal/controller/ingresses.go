package controller

// From Ingresses and HTTPProxies to the routes of the HTTP and HTTPS ports.

import (
	"cmp"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/sni"
)

// An ingressBuild is what is being served of Ingresses and HTTPProxies.
type ingressBuild struct {
	*view
	serves       func(*object) bool // whether an object has one of our classes
	decisions    []ingress.Decision
	certificates sni.Store
}

// buildIngresses translates the Ingresses and HTTPProxies and starts serving them.
func (c *controller) buildIngresses() {
	b := &ingressBuild{view: newView(c.store)}
	defaultClass := c.readClasses(b.view)
	b.serves = func(o *object) bool {
		_, ok := c.IngressClasses[cmp.Or(o.class, defaultClass)]
		return ok
	}
	var list []*ingress.Ingress
	for _, o := range b.list(ingresses, b.serves) {
		in := valueOf[ingress.Ingress](o)
		if o.class == "" {
			in = new(*in)
			in.ClassName = defaultClass
		}
		list = append(list, in)
		for _, tls := range in.TLS {
			b.addCertificate(o, tls.Secret, tls.Hosts...)
		}
	}
	var proxies []*contour.HTTPProxy
	for _, o := range b.list(httpProxies, b.serves) {
		proxy := valueOf[contour.HTTPProxy](o)
		proxies = append(proxies, proxy)
		if host := proxy.VirtualHost; host != nil && host.TLS != nil {
			b.addCertificate(o, host.TLS.SecretName, host.FQDN)
		}
	}
	if c.DefaultCertificate != "" {
		k := parseKey(secrets, c.Namespace, c.DefaultCertificate)
		if certificate, err := b.certificate(k, k); err != nil {
			b.errorf(k.source(), codeCertificate, "-default-certificate: %v", err)
		} else {
			b.certificates.Add("", certificate)
		}
	}
	for _, in := range list {
		b.checkCertificates(in)
	}

	opts := c.loadOptions(b.view)
	opts.ConfigMaps = c.readConfigMaps(b.view)
	config := b.compile(&dialects.Objects{Ingresses: list, HTTPProxies: proxies}, opts)
	b.decisions = config.Decisions
	c.ingressBuild.Store(b)
	c.handler.Swap(config.Site)
}

// loadOptions lists how the controller's reading of objects differs from the default.
func (c *controller) loadOptions(v *view) *dialects.Options {
	return &dialects.Options{
		Mode: c.mode(), Enforce: c.guard.Enforce, CheckBackend: v.checkBackend,
		RequireGrants: true, RequireGateways: true, AppProtocol: true,
	}
}

// compile loads objects and keeps their problems.
func (v *view) compile(objects *dialects.Objects, opts *dialects.Options) *dialects.Config {
	objects.Dropped = v.dropped
	config := objects.Compile(v.cluster, opts)
	for range config.Site.Routes() {
		v.routes++
	}
	for _, p := range config.Problems {
		// The warning about an unknown parent is wrong for another controller's Gateway.
		if p.Code != gateway.CodeParent || p.Severity == ingress.Error {
			v.problems = append(v.problems, p)
		}
	}
	return config
}

func (c *controller) mode() ingress.Mode {
	if c.Strict {
		return ingress.Strict
	}
	return ingress.Compat
}

// readClasses tells v the dialect of each class that is served, and returns the
// class of objects that name none.
func (c *controller) readClasses(v *view) (defaultClass string) {
	declared, newest := make(map[string]string), int64(math.MinInt64)
	for _, o := range v.list(ingressClasses, func(*object) bool { return true }) {
		class := valueOf[ingressClass](o)
		declared[o.name] = ingress.DialectOf(class.Spec.Controller)
		if class.Metadata.Annotations["ingressclass.kubernetes.io/is-default-class"] == "true" && o.created > newest {
			defaultClass, newest = o.name, o.created // of equally new ones the first by name, as in the API server
		}
	}
	v.cluster.Classes = make(map[string]string)
	for name, dialect := range c.IngressClasses {
		dialect = cmp.Or(dialect, declared[name])
		if !slices.Contains(allDialects, name) {
			dialect = cmp.Or(dialect, "nginx")
		}
		v.cluster.Classes[strings.ToLower(name)] = dialect
	}
	return cmp.Or(c.DefaultClass, defaultClass)
}

// readConfigMaps returns the ConfigMap of each dialect. One that is deleted keeps its
// last settings, as in ingress-nginx, because they may include guards.
func (c *controller) readConfigMaps(v *view) map[string]*ingress.ConfigMap {
	found := c.lastConfigMaps
	for dialect, name := range c.ConfigMaps {
		k := parseKey(configMaps, c.Namespace, name)
		if m := valueOf[corev1.ConfigMap](v.get(k)); m != nil {
			found[dialect] = &ingress.ConfigMap{Namespace: m.Namespace, Name: m.Name, Data: m.Data}
		} else if found[dialect] != nil {
			v.errorf(k.source(), codeConfigMap, "it was deleted, so its last settings stay until the controller restarts: create it again, empty for the defaults")
		} else {
			v.errorf(k.source(), codeConfigMap, "it does not exist, so the defaults of %s apply: create it, or correct -configmap", dialect)
		}
	}
	return found
}

// addCertificate serves the certificate in a Secret for some hosts, or without
// any for the names in it. The first object to ask for a host gets it.
func (b *ingressBuild) addCertificate(o *object, secretName string, hosts ...string) {
	if secretName == "" {
		return
	}
	certificate, err := b.certificate(o.key, parseKey(secrets, o.namespace, secretName))
	if err != nil {
		b.errorf(o.source(), codeCertificate, "%v", err)
		return
	}
	if len(hosts) == 0 {
		hosts = certificate.Leaf.DNSNames
	}
	for _, host := range hosts {
		if host != "" { // only the operator sets the default
			b.certificates.Add(host, certificate)
		}
	}
}

// checkCertificates reports the TLS hosts whose handshakes will fail although no
// Secret is missing or invalid.
func (b *ingressBuild) checkCertificates(in *ingress.Ingress) {
	at := key{ingresses, in.Namespace, in.Name}.source()
	for _, tls := range in.TLS {
		for _, host := range tls.Hosts {
			if c := b.certificates.Lookup(host); c == nil && tls.Secret == "" {
				b.errorf(at, codeCertificate, "there is no certificate for %s: write secretName, or start the controller with -default-certificate", host)
			} else if c != nil && c.Leaf.VerifyHostname(host) != nil {
				b.errorf(at, codeCertificate, "the certificate served for %s is not valid for that host: check the Secret of the oldest Ingress that lists it", host)
			}
		}
	}
}
