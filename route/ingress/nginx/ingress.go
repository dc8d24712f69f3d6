package nginx

// This file reads one Ingress, and fills in what the controller does without being asked.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func (r *rewriter) read(in *ingress.Ingress, e env, config *dialect.Config, out *ingress.Translation) *object {
	o := &object{tls: in.TLS, hasTLS: dialect.TLSHosts(in), env: e, annotations: in.Annotations}
	o.Table, o.Out, o.Handled, o.Verbatim = annotations, out, r.Handled, e.keepsWhiteSpace
	o.Owner, o.AnyNamespace = o, e.globals.Get("allow-cross-namespace-resources").Bool()
	o.ClosedStatus = e.closedStatus
	first := len(out.Problems)
	o.Use(config)
	o.paths = o.Open(in, e.cluster)
	if o.unverifiedClients {
		o.readUnverified(in.Annotations)
	}
	canary := o.Get("canary")
	if !canary.Bool() {
		o.Inherit()
	}
	// The controller denies every request for an empty list under this name. It ignores an empty one under the old name.
	list, hasList := in.Annotations[prefix+"allowlist-source-range"]
	if isEmpty := strings.TrimSpace(list+in.Annotations[prefix+"whitelist-source-range"]) == ""; hasList && isEmpty && !o.Handles("allowlist-source-range") {
		o.Fail(class.Guard, CodeAccess, rewrite.Origin{Key: prefix + "allowlist-source-range"}, "an empty list admits nobody: write the ranges of the clients, or 0.0.0.0/0,::/0 for everyone")
	}
	o.scopeGuards()
	o.arrangePolicies(in.Annotations)
	if canary.Bool() {
		readCanary(o, canary) // it inherits everything else
	} else {
		o.Apply(o)
		o.readVerbatim()
		o.addBareHosts(in, first)
	}
	o.repairBackends(first) // while the default backend, which may have a problem, is still among the paths
	if !canary.Bool() {
		o.scopeDefaultBackend(in, out.Problems[first:])
	}
	if o.appliesGlobals {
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

// addBareHosts adds a path with an empty Path for each rule that has a host but no paths, because
// the controller still gives that host a default location. If that location redirects, the rule has
// an effect, so the warning about it is removed. first is the index of o's first problem.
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
			o.lacksCertificateCheck = o.lacksCertificateCheck || strings.HasPrefix(name, "auth-tls-")
			o.guardsHost = o.guardsHost || o.lacksCertificateCheck || name == "ssl-passthrough"
		}
	}
	// In Strict, a client certificate applies only to the paths of this namespace.
	o.guardsHost = o.guardsHost || !o.hostWideCertificate && slices.ContainsFunc(o.Policies, isCertificate)
}

var usualTimeouts = ingress.Timeouts{Connect: 5 * time.Second, Read: time.Minute, Write: time.Minute}

// addDefaults fills in what neither an annotation nor the ConfigMap has set.
func (o *object) addDefaults() {
	t := &o.Timeouts
	t.Connect = cmp.Or(t.Connect, usualTimeouts.Connect)
	t.Read = cmp.Or(t.Read, usualTimeouts.Read)
	t.Write = cmp.Or(t.Write, usualTimeouts.Write)
	if *t == usualTimeouts {
		o.byDefault(ingress.SettingTimeouts)
	}
	if o.maxBodySize == 0 {
		o.maxBodySize = 1 << 20
		o.byDefault(ingress.SettingBodyLimit)
	}
}

// checkWords applies annotation-value-word-blocklist.
func (o *object) checkWords(annotations map[string]string) {
	if len(o.globals.blockedWords) == 0 {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		for _, word := range o.globals.blockedWords {
			if i := strings.Index(annotations[key], word); i >= 0 && strings.HasPrefix(key, prefix) {
				o.reject(CodeValue, rewrite.Origin{Key: key, Offset: i}, "annotation-value-word-blocklist in the ConfigMap forbids %.64q: get the same effect without that word, which may be part of a guard", word)
				return
			}
		}
	}
}

// A repair says what happens to the requests for a backend that did not resolve. With the zero
// repair they reach it after all.
type repair struct {
	status int
	to     string
}

// repairBackends changes what happens to the backends that did not resolve, and their
// problems from index first on.
func (o *object) repairBackends(first int) {
	c := cmp.Or(o.cluster, new(ingress.Cluster))
	outcomes := make(map[ingress.Source]repair)
	for i := range o.paths {
		b, at := &o.paths[i].Backend, o.paths[i].Source
		if !b.Invalid {
			continue
		}
		if o.paths[i].Default {
			at = o.Source
		}
		info, exists := ingress.ServiceInfo{}, true
		if c.Service != nil {
			info, exists = c.Service(b.Service.Namespace, b.Service.Name)
		}
		withoutLookups := &ingress.Cluster{Domain: c.Domain}
		ref := ingress.BackendRef{Service: b.Service.Name, Port: b.Service.Port}
		unchecked, _ := withoutLookups.Resolve(b.Service.Namespace, ref)
		switch {
		case b.Service.Name == "" && o.resourcesAreNotFound:
			b.InvalidStatus = 404
			outcomes[at] = repair{status: 404}
		case unchecked.Invalid:
		case info.External && b.Service.Port != 0 && o.externalHasAnyPort:
			*b = unchecked
			outcomes[at] = repair{}
		case !exists && o.canary != nil && o.skipsMissingCanary:
			*b = unchecked
			outcomes[at] = repair{to: "the main Ingress"}
		case !exists && o.fallback != nil:
			*b = unchecked
			outcomes[at] = repair{to: "the default-backend"}
		}
	}
	kept := o.Out.Problems[:first]
	for _, p := range o.Out.Problems[first:] {
		why, unresolved := p.Err.(*cause.Backend)
		switch outcome, changed := outcomes[p.Source]; {
		case !unresolved:
		case changed && outcome == repair{}:
			continue
		case outcome.to != "":
			p.Status, p.Detail = 0, why.Detail("go to "+outcome.to)
		default:
			p.Status = cmp.Or(outcome.status, o.Status())
			p.Detail = why.Answered(p.Status)
		}
		kept = append(kept, p)
	}
	o.Out.Problems = kept
}
