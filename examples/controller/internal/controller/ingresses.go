package controller

// From Ingresses and HTTPProxies to the routes of the HTTP and HTTPS ports.

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/readdress/readdress/examples/controller/internal/password"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sni"
)

// An ingressBuild is what is being served of Ingresses and HTTPProxies.
type ingressBuild struct {
	*view
	serves       func(*object) bool // whether an object has one of our classes
	guards       *guard.Result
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

	opts := dialects.Options{Mode: c.mode(), ConfigMaps: c.readConfigMaps(b.view)}
	b.guards = guard.Dispatch(list, b.cluster, &guard.Options{
		Dialects:  opts,
		Secret:    b.secretData,
		ParseHash: password.Parse,
		Transport: c.authTransport,
	})
	proxyOpts := dialects.Contour(&opts)
	proxyOpts.RequireGrants = true
	translated := proxyOpts.Translate(proxies, b.cluster)
	s := site.Join(b.compile(b.guards.Entries), b.compile(translated.Entries))
	b.problems = slices.Concat(b.problems, b.guards.Problems, translated.Problems, dialects.UnappliedGuards(list, &b.guards.Result, &opts))
	b.guards.Problems = nil // one copy is enough

	c.ingressBuild.Store(b) // first, because Swap asks it for the guards
	c.handler.Swap(s)
}

// compile makes a Site of entries.
func (v *view) compile(entries []ingress.Entry) *site.Site {
	v.checkBackends(entries)
	v.routes += len(entries)
	s, problems := site.New(entries, &site.Options{Cluster: v.cluster})
	v.problems = append(v.problems, problems...)
	return s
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
	declared := make(map[string]string)
	for _, o := range v.list(ingressClasses, func(*object) bool { return true }) {
		class := valueOf[ingressClass](o)
		declared[o.name] = ingress.DialectOf(class.Spec.Controller)
		if class.Metadata.Annotations["ingressclass.kubernetes.io/is-default-class"] == "true" {
			defaultClass = o.name // the newest wins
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

func (c *controller) readConfigMaps(v *view) map[string]*ingress.ConfigMap {
	found := make(map[string]*ingress.ConfigMap)
	for dialect, name := range c.ConfigMaps {
		k := parseKey(configMaps, c.Namespace, name)
		if m := valueOf[corev1.ConfigMap](v.get(k)); m != nil {
			found[dialect] = &ingress.ConfigMap{Namespace: m.Namespace, Name: m.Name, Data: m.Data}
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

func (v *view) secretData(namespace, name string) map[string][]byte {
	if s := valueOf[secret](v.get(key{secrets, namespace, name})); s != nil {
		return s.Data
	}
	return nil
}
