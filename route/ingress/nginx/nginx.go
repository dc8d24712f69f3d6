package nginx

// A translation runs one way:
//
//	read    codes, target, area, object, validate, read_*, snippet*, annotations, globals
//	decide  server, location, rewrite, decide, order, certificates, hosts
//	write   clauses, entries, dropin, listener, nginx

import (
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A Mode says whose rules apply where the controller and Kubernetes disagree.
// Any value other than Compat means Strict.
type Mode = ingress.Mode

const (
	// Strict translates each Ingress on its own. Path types mean what Kubernetes
	// says, letter case matters, and the redirect to https precedes app-root.
	Strict = ingress.Strict
	// Compat behaves like ingress-nginx v1.15.1, as far as the guarantees of
	// package rewrite allow, and reports wherever Strict would differ.
	Compat = ingress.Compat
)

// Options configure the rewriter. A nil *Options is the same as the zero value.
type Options struct {
	Mode Mode
	// SkipValidation makes Compat accept the values and paths that the controller
	// accepts with enable-annotation-validation and strict-validate-path-type off.
	// It has no effect in Strict.
	SkipValidation bool
	// Handled lists the annotations, such as "auth-url", that the caller implements
	// itself. They are neither read nor reported, and close no path.
	Handled []string
	// ConfigMap is the controller's ConfigMap, or nil for its defaults. Handled
	// applies to its keys too.
	ConfigMap *ingress.ConfigMap

	// RefuseLikeController makes Compat follow the controller also where that takes a
	// working Ingress offline. Set it to predict the controller; DropIn implies it.
	// Snippets then need the permission of the ConfigMap, if there is one, and spec.tls
	// redirects a host that it does not list whether or not that has a certificate.
	RefuseLikeController bool
	// HasCertificate reports whether the proxy answers a TLS handshake for a host, if
	// only with a default certificate. Only the Name, Source and Secrets of its argument
	// are set. Without RefuseLikeController, Compat redirects a host that spec.tls does
	// not list only if this is set and returns true. An item of spec.tls without hosts
	// lists them all.
	HasCertificate func(Host) bool

	// DropIn is for a proxy that takes the place of the controller. Entries get the
	// controller's defaults and the global settings of its ConfigMap, as the package
	// documentation lists. The caller has to apply [ListenerOf] and each [Host].
	DropIn bool
	// DefaultBackend, if it has a name, gets the requests that match no path, and serves
	// the pages of custom-http-errors. Its port may be 0 for the Service's first.
	DefaultBackend ingress.Service
	// OnHost, if set, is called during a translation for each name that is served.
	OnHost func(Host)
}

// New returns the rewriter for ingress-nginx. It claims Ingresses of class nginx,
// and those without a known class that have an annotation with the prefix
// nginx.ingress.kubernetes.io/. It does not retain opts, and is safe for
// concurrent use. Translating n paths takes O(n log n) time.
func New(opts *Options) ingress.Rewriter {
	r := new(rewriter)
	if opts != nil {
		*r = rewriter(*opts)
		r.Handled, r.ConfigMap = slices.Clone(opts.Handled), dialect.CloneConfig(opts.ConfigMap)
	}
	if r.ConfigMap != nil {
		r.Handled = append(r.Handled, "enable-global-auth") // the guard is global-auth-url, if that is set
	}
	if r.DropIn {
		r.RefuseLikeController = true
		r.Handled = append(r.Handled, "ssl-passthrough") // see Host
	}
	return r
}

type rewriter Options

func (r *rewriter) Name() string { return "nginx" }

func (r *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{r.Name()}, annotations.Prefixes)
}

func (r *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	var out ingress.Translation
	var objects, canaries []*object
	e := env{profile: r.profile(), cluster: c, hasCertificate: r.HasCertificate}
	g, rest := r.readGlobals(e.profile, c, &out)
	e.globals = g
	if rest != nil {
		e.settings = maps.Collect(maps.All(rest.Data))
	}
	config := annotations.ReadConfig(rest, r.Handled, &out)
	if !e.appliesGlobals {
		adviseDropIn(out.Problems, e.settings)
	}
	for _, in := range e.oldestFirst(list) {
		switch o := r.read(in, e, config, &out); {
		case o.rejected && o.Omitted():
		case o.canary == nil:
			objects = append(objects, o)
		case o.Closed() || o.needsLogin:
			o.Error(CodeAccess, atCanary, "the canary has an unsupported guard, so it gets no requests and the main Ingress serves its paths").Nature = ingress.Unsupported
		case !o.Omitted():
			canaries = append(canaries, o)
		}
	}
	p := newPlan(objects, canaries)
	p.write(&out)
	if r.writeDefaultServer(p, e, &out); e.appliesGlobals {
		g.finish(&out)
	}
	for i := 0; i < len(p.ordered) && r.OnHost != nil; i++ {
		p.ordered[i].describe(r.OnHost)
	}
	config.Claim(0)
	out.Entries = ingress.DefaultsLast(out.Entries)
	return out
}

// oldestFirst returns the Ingresses that are not nil. Of those created in the same
// second, the controller takes the last name for the oldest.
func (p *profile) oldestFirst(list []*ingress.Ingress) []*ingress.Ingress {
	list = slices.DeleteFunc(slices.Clone(list), func(in *ingress.Ingress) bool { return in == nil })
	key := func(in *ingress.Ingress) string { return in.Source().Namespace + "/" + in.Name }
	if p.lastNameIsOldest {
		slices.SortStableFunc(list, func(a, b *ingress.Ingress) int {
			if order := a.Created.Compare(b.Created); order != 0 || a.Created.IsZero() {
				return order
			}
			return strings.Compare(key(b), key(a))
		})
	}
	return list
}

func (r *rewriter) read(in *ingress.Ingress, e env, config *dialect.Config, out *ingress.Translation) *object {
	o := &object{tls: in.TLS, hasTLS: dialect.TLSHosts(in), env: e}
	o.Table, o.Out, o.Handled, o.Verbatim = annotations, out, r.Handled, e.keepsWhiteSpace
	o.Owner, o.AnyNamespace = o, e.globals.Get("allow-cross-namespace-resources").Bool()
	o.ClosedStatus = e.closedStatus
	first := len(out.Problems)
	o.Use(config)
	if o.paths = o.Open(in, e.cluster); o.unverifiedClients {
		o.readUnverified(in.Annotations)
	}
	canary := o.Get("canary")
	if !canary.Bool() {
		o.Inherit()
	}
	o.scopeGuards()
	o.arrangePolicies(in.Annotations)
	if canary.Bool() {
		readCanary(o, canary) // it inherits everything else
	} else {
		o.Apply(o)
		o.readVerbatim()
		o.addBareHosts(in, first)
		o.scopeDefaultBackend(in, out.Problems[first:])
	}
	if o.repairBackends(first); o.appliesGlobals {
		o.addDefaults()
		o.checkWords(in.Annotations)
	}
	if r.ConfigMap != nil || o.snippets == alwaysGated {
		o.checkSnippetsAllowed(in)
	}
	if s := o.serverSnippet; o.rejected && s != nil && s.policies.Guarded() {
		s.closes = true // the other paths of its hosts do not get the policies of a rejected Ingress
	}
	if o.Omitted() && (o.locationSnippet.withholds() || o.serverSnippet.withholds()) {
		o.Fail(class.Guard, CodeSnippet, atPath, "another route could get the requests that a snippet of this Ingress keeps from the Service: correct its other errors")
	}
	return o
}

// scopeDefaultBackend applies the controller's rule that only an Ingress without rules
// serves unknown hosts, and then without its redirects and rewrites.
func (o *object) scopeDefaultBackend(in *ingress.Ingress, problems []ingress.Problem) {
	switch {
	case !o.oldestDefaultBackend || in.Default == nil:
	case len(in.Rules) == 0:
		o.redirect, o.target, o.appRoot, o.forceSSL = nil, nil, nil, false
	default:
		o.paths = slices.DeleteFunc(o.paths, func(p ingress.PathRule) bool { return p.Default && p.Host == "" })
		for i := range problems {
			if problems[i].Code == ingress.CodeDefaultBackend {
				problems[i].Severity = ingress.Note
				problems[i].Detail = "beside rules, the default backend serves only their hosts; in Strict mode it also serves unknown hosts"
			}
		}
	}
}

// addBareHosts adds an empty path for each rule that has only a host, since the
// default location of that host can redirect. If it does, the warning about the
// rule, among the problems from first on, is withdrawn.
func (o *object) addBareHosts(in *ingress.Ingress, first int) {
	_, redirects := o.redirectCause(new(server))
	redirects = redirects || o.appRoot != nil || o.www
	for i, rule := range in.Rules {
		if isBare := rule.Host != "" && len(rule.Paths) == 0 && in.Default == nil; isBare && (redirects || o.addsDefaultLocation || o.Closed()) {
			o.paths = append(o.paths, ingress.PathRule{Source: in.At(i, -1, ""), Host: rule.Host, Default: true})
		}
	}
	own := slices.DeleteFunc(o.Out.Problems[first:], func(p ingress.Problem) bool {
		return redirects && p.Code == ingress.CodeNoRule && p.Source.Rule >= 0 && in.Rules[p.Source.Rule].Host != ""
	})
	o.Out.Problems = o.Out.Problems[:first+len(own)]
}

// scopeGuards works out which paths the unsupported guards of o cover.
func (o *object) scopeGuards() {
	o.Outcome = class.Served
	for _, f := range o.Failures {
		switch name := strings.TrimPrefix(f.Key, prefix); {
		case f.Code != CodeAccess && f.Code != CodeForeign:
		case isLogin(f.Key):
			o.needsLogin = true
		default:
			o.Close(f.Code)
			o.guardsHost = o.guardsHost || strings.HasPrefix(name, "auth-tls-") || name == "ssl-passthrough"
		}
	}
	// In Strict, a client certificate applies only to the paths of this Ingress.
	o.guardsHost = o.guardsHost || !o.hostWideCertificate && slices.ContainsFunc(o.Policies, isCertificate)
}

// GuardKeys implements dialect.ConfigChecker.
func (r *rewriter) GuardKeys(name string, m *ingress.ConfigMap) []string {
	if name != r.Name() {
		return nil
	}
	return annotations.GuardKeys(m, r.Handled)
}
