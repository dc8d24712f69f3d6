package guard

// This file finds the guards among the annotations of an Ingress.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
)

// A vocabulary has one controller's names for the guards. Of several names, the
// first that is set wins.
type vocabulary struct {
	*dialect.Controller
	code          ingress.Code
	allow, deny   []string
	addressHeader string // an unsupported option of allow and deny

	basicType     string // the value of auth-type; if empty, the Secret alone is enough
	secret, realm string
	usersKey      string // of the htpasswd file in the Secret; if empty, each key is a user
	defaultRealm  string
}

// vocabularies are keyed by dialect.
var vocabularies = map[string]*vocabulary{
	"nginx": {
		Controller: dialect.IngressNginx, code: nginx.CodeAccess,
		allow: []string{"allowlist-source-range", "whitelist-source-range"}, deny: []string{"denylist-source-range"},
		basicType: "basic", secret: "auth-secret", realm: "auth-realm", usersKey: "auth",
	},
	"haproxy": {
		Controller: dialect.HAProxyTech, code: haproxy.CodeAccess,
		allow: []string{"allow-list", "whitelist"}, deny: []string{"deny-list", "blacklist"}, addressHeader: "src-ip-header",
		basicType: "basic-auth", secret: "auth-secret", realm: "auth-realm", defaultRealm: "Protected-Content",
	},
	"haproxy-ingress": {
		Controller: dialect.HAProxyIngress, code: haproxy.CodeAccess,
		allow: []string{"allowlist-source-range", "whitelist-source-range"}, deny: []string{"denylist-source-range"}, addressHeader: "allowlist-source-header",
		secret: "auth-secret", realm: "auth-realm", usersKey: "auth", defaultRealm: "localhost",
	},
	"nginxorg": {
		Controller: dialect.NginxOrg, code: nginxorg.CodeUnsupported,
		secret: "basic-auth-secret", realm: "basic-auth-realm", usersKey: "htpasswd",
	},
}

// A reader is the state of one call of Dispatch.
type reader struct {
	*Options
	cluster  *ingress.Cluster
	policies map[ingress.Source]*policy
	users    map[secretKey]parsedUsers
}

// An object is an Ingress whose guards are being read.
type object struct {
	dialect.Report
	reader *reader
	names  *vocabulary
	config map[string]string // the data of the dialect's ConfigMap

	in        ingress.Ingress   // with the ConfigMap's guards as annotations
	inherited map[string]string // the ConfigMap's keys for those annotations
	paths     []ingress.PathRule
	canary    bool

	taken        []string // the keys that were read
	alwaysHidden []string // those that the dialect need not see to close the Ingress
	policy       *policy
}

// read returns the guards of an Ingress that the named rewriter has claimed, or nil
// if this package knows none of them.
func (r *reader) read(rewriterName string, in *ingress.Ingress) *object {
	name := r.dialectOf(rewriterName, in)
	config := r.Dialects.ConfigMaps[name]
	if vocabularies[name] == nil || len(in.Annotations) == 0 && config == nil {
		return nil
	}
	o := &object{reader: r, names: vocabularies[name], in: *in, policy: new(policy)}
	o.Out, o.Source = new(ingress.Translation), in.Source()
	if config != nil {
		o.config = config.Data
	}
	if name == "nginx" {
		o.canary = r.isCanary(in)
		o.inherit()
	}
	o.readRanges()
	if name == "nginx" {
		if !o.Closed() && o.get("auth-type", "auth-url").Set {
			// A mistake in the login must not close the paths that need none.
			o.alwaysHidden = slices.Clone(o.taken)
		}
		o.readExternal()
	}
	o.readBasic()
	if o.taken == nil {
		return nil
	}
	o.paths, _ = r.cluster.Paths(in) // the dialect reports the problems
	o.checkAddressHeader()
	if name == "nginx" {
		o.readExceptions()
	}
	return o
}

// dialectOf tells apart the two controllers that share the rewriter haproxy. It
// returns "" if the class leaves that in doubt.
func (r *reader) dialectOf(rewriterName string, in *ingress.Ingress) string {
	if rewriterName != "haproxy" {
		return rewriterName
	}
	name, _ := r.cluster.Class(in)
	isTech := dialect.IsMapped(in, r.cluster) || ingress.HasAnnotation(in, "haproxy.org/", "haproxy.com/")
	if name == "haproxy-ingress" || name == "haproxy" && isTech {
		return name
	}
	return ""
}

// find returns the annotations of these names that are not blank, in order of
// precedence.
func (v *vocabulary) find(annotations map[string]string, names ...string) (found []dialect.Value) {
	for _, name := range names {
		for _, prefix := range v.Prefixes {
			if raw := annotations[prefix+name]; strings.TrimSpace(raw) != "" {
				found = append(found, dialect.Value{Key: prefix + name, Name: name, Set: true, Raw: raw, Text: strings.TrimSpace(raw)})
			}
		}
	}
	return found
}

// get returns the first of the named annotations that is set.
func (o *object) get(names ...string) dialect.Value {
	if found := o.names.find(o.in.Annotations, names...); found != nil {
		return found[0]
	}
	return dialect.Value{}
}

// take is like get, and makes this package responsible for all of the annotations.
func (o *object) take(names ...string) (first dialect.Value) {
	for _, v := range slices.Backward(o.names.find(o.in.Annotations, names...)) {
		o.taken, first = append(o.taken, v.Key), v
	}
	return first
}

// refuse reports why the guards cannot be enforced, and closes the Ingress.
func (o *object) refuse(at rewrite.Origin, format string, args ...any) {
	if key, ok := o.inherited[at.Key]; ok {
		at.Key, format = dialect.ConfigPrefix+key, "in the controller's ConfigMap: "+format
	}
	o.policy.closed = true
	if o.canary {
		o.Outcome = class.Closed // the dialect says what that means for a canary
		o.Error(o.names.code, at, format, args...)
		return
	}
	o.Fail(class.Guard, o.names.code, at, format, args...)
}
