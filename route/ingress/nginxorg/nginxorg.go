package nginxorg

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// Options configure the rewriter. A nil *Options is the same as the zero value.
type Options struct {
	// Mode is [ingress.Strict] by default. In [ingress.Compat], as in the controller,
	// the Prefix /tea also matches /teapot, only the oldest Ingress gets a host, and
	// spec.tls must name a host exactly.
	Mode ingress.Mode
	// Handled lists the annotations, such as "policies" or "nginx.com/jwt-key", that
	// the caller implements itself. They are neither read nor reported.
	Handled []string
	// ConfigMap is the controller's ConfigMap, or nil for its defaults.
	ConfigMap *ingress.ConfigMap
	// RefuseLikeController makes Compat follow the controller also where that takes a
	// route offline. The package's documentation lists the cases.
	RefuseLikeController bool
}

// New returns the rewriter. It claims Ingresses of class nginxorg, and those without
// a known class whose annotations are F5's and no other controller's. Unless
// Cluster.Classes maps the class nginx, it also claims Ingresses of that class that
// have F5's annotations and none of ingress-nginx. It does not retain opts, is safe
// for concurrent use, and takes O(n log n) time for n paths.
func New(opts *Options) ingress.Rewriter {
	opts = cmp.Or(opts, &Options{})
	return &rewriter{
		Mode:                 opts.Mode,
		Handled:              slices.Clone(opts.Handled),
		ConfigMap:            dialect.CloneConfig(opts.ConfigMap),
		RefuseLikeController: opts.RefuseLikeController && opts.Mode == ingress.Compat,
	}
}

type rewriter Options

func (r *rewriter) Name() string { return "nginxorg" }

// Priority puts r before package nginx, which claims all of class nginx.
func (r *rewriter) Priority() int { return ingress.DefaultPriority - 1 }

func (r *rewriter) Match(in *ingress.Ingress, c *ingress.Cluster) bool {
	name, known := c.Class(in)
	rivals := annotations.Foreign
	if name == "nginx" {
		known, rivals = dialect.IsMapped(in, c), dialect.IngressNginx.Prefixes
	}
	return name == r.Name() || !known && ingress.HasAnnotation(in, prefixes...) && !ingress.HasAnnotation(in, rivals...)
}

func (r *rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	out, h := dialect.NewTranslation(list), newHosts()
	config := annotations.ReadConfig(r.ConfigMap, r.Handled, &out)
	var objects []*object
	for _, in := range list {
		if in == nil {
			continue
		}
		o := &object{opts: (*Options)(r), cluster: c, services: make(map[string]*service)}
		o.Table, o.Out, o.Handled, o.master = annotations, &out, r.Handled, o
		o.open(*in)
		if o.role != "minion" {
			o.Use(config)
			o.Inherit()
			o.read()
			h.claim(o)
		}
		objects = append(objects, o)
	}
	for _, o := range objects {
		if o.role == "minion" {
			h.adopt(o)
		}
	}
	h.writeAll(objects)
	if r.RefuseLikeController {
		h.lendHTTPS(&out, objects)
	}
	if r.Mode == ingress.Compat {
		answerBadGateway(&out)
		// nginx's default proxy_redirect only matches the internal name of the upstream block.
		dialect.LeaveResponses(out.Entries)
	}
	config.Claim(0)
	// A rule without paths is no mistake if its host has minions or redirects.
	out.Problems = slices.DeleteFunc(out.Problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeNoRule && h.inUse[p.Source] })
	out.Entries = ingress.DefaultsLast(out.Entries)
	if h.dropped != nil {
		dialect.Protect(&out, h.dropped, c)
	}
	return out
}

// open finds the paths and annotations of in, except those that its role rules out.
func (o *object) open(in ingress.Ingress) {
	o.in, o.Source, o.role = &in, in.Source(), strings.TrimSpace(in.Annotations[atRole.Key])
	if ignored := ignoredOn[o.role]; ignored != nil {
		if minion := o.role == "minion"; len(in.Rules) != 1 || minion != (len(in.Rules[0].Paths) > 0) || minion && len(in.TLS) > 0 {
			o.Fail(class.Route, CodeHost, atRole, "the controller rejects this %s: write one rule, with paths only in minions and TLS only in the master", o.role)
		}
		if in.Default != nil {
			o.Warn(CodeIgnored, atRole, `the default backend of a %s has no effect: give a minion the path "/"`, o.role).Nature = ingress.NoEffect
		}
		in.Annotations, in.Default = maps.Clone(in.Annotations), nil
		for _, key := range slices.Sorted(maps.Keys(in.Annotations)) {
			if slices.Contains(ignored, strings.TrimPrefix(key, prefixes[0])) {
				o.Warn(CodeIgnored, rewrite.Origin{Key: key}, "this has no effect on a %s: configure the host in the master and Services in the minions", o.role).Nature = ingress.NoEffect
				delete(in.Annotations, key)
			}
		}
	}
	first := len(o.Out.Problems)
	o.paths, o.hasTLS = o.Open(&in, o.cluster), o.tlsHosts()
	o.limitDefault(first)
	for i := range o.paths {
		o.services[o.paths[i].Backend.Service.Name] = new(service)
	}
}

func (o *object) tlsHosts() func(host string) bool {
	if o.opts.Mode != ingress.Compat {
		return dialect.TLSHosts(o.in)
	}
	named := map[string]bool{"": o.opts.RefuseLikeController} // the default server always has TLS
	for _, tls := range o.in.TLS {
		for _, host := range tls.Hosts {
			named[host] = true
		}
	}
	return func(host string) bool { return named[host] }
}

// limitDefault keeps the default backend to the hosts of the rules, as the controller does.
// first is the index of the first problem of o's paths.
func (o *object) limitDefault(first int) {
	if !o.opts.RefuseLikeController || slices.ContainsFunc(o.in.Rules, func(r ingress.Rule) bool { return r.Host == "" }) {
		return
	}
	o.paths = slices.DeleteFunc(o.paths, func(p ingress.PathRule) bool { return p.Host == "" })
	own := slices.DeleteFunc(o.Out.Problems[first:], func(p ingress.Problem) bool { return p.Code == ingress.CodeDefaultBackend })
	o.Out.Problems = o.Out.Problems[:first+len(own)]
}

const badGateway = 502

// answerBadGateway gives the paths of missing Services the status of an upstream without servers.
func answerBadGateway(t *ingress.Translation) {
	missing := make(map[ingress.Service]bool)
	for i := range t.Problems {
		p := &t.Problems[i]
		if why, ok := p.Err.(*cause.Backend); ok && p.Code == ingress.CodeUnknownService {
			missing[ingress.Service{Namespace: p.Missing.Namespace, Name: p.Missing.Name}] = true
			p.Status, p.Detail = badGateway, why.Answered(badGateway)
		}
	}
	for i := range t.Entries {
		e := &t.Entries[i]
		for j := range e.Backends {
			b := &e.Backends[j]
			service := ingress.Service{Namespace: b.Service.Namespace, Name: b.Service.Name}
			if e.Closed == "" && missing[service] {
				b.InvalidStatus = badGateway
			}
		}
	}
}

// GuardKeys implements dialect.ConfigChecker.
func (r *rewriter) GuardKeys(name string, m *ingress.ConfigMap) []string {
	if name != r.Name() {
		return nil
	}
	return annotations.GuardKeys(m, r.Handled)
}
