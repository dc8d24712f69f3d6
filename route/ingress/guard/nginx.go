package guard

// This file has what only ingress-nginx has: guards in the ConfigMap, exceptions
// from authentication, and canaries.

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

const nginxPrefix = "nginx.ingress.kubernetes.io/"

// The keys of the ConfigMap that inherit turns into annotations.
const (
	defaultAllow = "whitelist-source-range"
	defaultDeny  = "denylist-source-range"
	defaultAuth  = "global-auth-url"
)

// withoutDefaults returns a copy of opts whose ConfigMap lacks those keys.
func withoutDefaults(opts dialects.Options) *dialects.Options {
	if m := dialect.CloneConfig(opts.ConfigMaps["nginx"]); m != nil {
		delete(m.Data, defaultAllow)
		delete(m.Data, defaultDeny)
		delete(m.Data, defaultAuth)
		opts.ConfigMaps = maps.Clone(opts.ConfigMaps)
		opts.ConfigMaps["nginx"] = m
	}
	return &opts
}

// inherit gives o the guards of the ConfigMap that it does not override.
func (o *object) inherit() {
	has := func(key string) bool { return strings.TrimSpace(o.config[key]) != "" }
	if o.canary || !has(defaultAllow) && !has(defaultDeny) && !has(defaultAuth) {
		return
	}
	o.inherited = make(map[string]string)
	if !o.get(o.names.allow...).Set {
		o.inherited[nginxPrefix+defaultAllow] = defaultAllow
	}
	if !o.get(o.names.deny...).Set {
		o.inherited[nginxPrefix+defaultDeny] = defaultDeny
	}
	enabled, err := strconv.ParseBool(o.get("enable-global-auth").Raw)
	if has(defaultAuth) && !o.get("auth-url").Set && (enabled || err != nil) {
		// The Ingress's own options do not apply to the global service.
		for _, name := range externalNames {
			o.inherited[nginxPrefix+name] = "global-" + name
		}
	}
	annotations := make(map[string]string)
	maps.Copy(annotations, o.in.Annotations)
	for key, from := range o.inherited {
		annotations[key] = o.config[from]
	}
	o.in.Annotations = annotations
}

var plainPath = regexp.MustCompile(`^/[\w./-]*$`)

// readExceptions reads which requests need not pass every guard.
func (o *object) readExceptions() {
	o.policy.satisfyAny = o.take("satisfy").Text == "any"
	prefixes, ok := o.config["no-auth-locations"]
	if !ok {
		prefixes = "/.well-known/acme-challenge"
	}
	o.policy.public = make(map[ingress.Source]bool)
	for _, p := range o.paths {
		// An expression or a rewrite could lead out of the prefix.
		if dialect.HasListedPrefix(p.Path, prefixes) && plainPath.MatchString(p.Path) && !o.get("rewrite-target").Set {
			o.policy.public[pathOf(p.Source)] = true
		}
	}
}

func (r *reader) isCanary(in *ingress.Ingress) bool {
	text := in.Annotations[nginxPrefix+"canary"]
	if r.Dialects.Mode != ingress.Compat {
		text = strings.TrimSpace(text)
	}
	if text == "" {
		return false
	}
	on, _ := strconv.ParseBool(text)
	return on
}

// checkCanaries closes the canaries that ask for a guard which their main Ingress
// lacks. Their requests pass only the guards of the main Ingress.
func checkCanaries(guarded []*object, all []*ingress.Ingress, r *reader) {
	canaries := slices.DeleteFunc(slices.Clone(guarded), func(o *object) bool { return !o.canary || !o.policy.restricts() })
	if len(canaries) == 0 {
		return
	}
	place := func(p ingress.PathRule) [2]string { return [2]string{dialect.HostKey(p.Host), p.Path} }
	mains := make(map[[2]string][]*ingress.Ingress)
	for _, in := range all {
		if r.isCanary(in) {
			continue
		}
		paths, _ := r.cluster.Paths(in)
		for _, p := range paths {
			mains[place(p)] = append(mains[place(p)], in)
		}
	}
	for _, o := range canaries {
		for _, p := range o.paths {
			for _, main := range mains[place(p)] {
				o.compareWith(main)
			}
		}
	}
}

// compareWith closes a canary unless main repeats its guards and does not weaken them.
func (o *object) compareWith(main *ingress.Ingress) {
	keys := append(slices.Clip(o.taken), nginxPrefix+"satisfy")
	if o.policy.allow != nil {
		keys = append(keys, nginxPrefix+o.names.allow[0])
	}
	for _, key := range keys {
		otherSecret := key == nginxPrefix+o.names.secret && main.Source().Namespace != o.Source.Namespace
		if !o.Closed() && (main.Annotations[key] != o.in.Annotations[key] || otherSecret) {
			o.refuse(rewrite.Origin{Key: key}, "a canary has the guards of its main Ingress, where this differs: make them the same, or remove the canary's guards")
			o.Relate(main.Source())
		}
	}
}
