package dialect

// This file has the guards of APISIX, Higress, Skipper and YARP. They have no dialect, and
// clouds.go treats them like the controllers of platforms.

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
)

var (
	apisix = &Controller{"APISIX", controllers.PrefixesOf["apisix"], withAccess("apisix", []Row[any]{
		{Name: "enable-csrf", Type: onIf("boolean", func(s string) bool { return s == "true" })},
		{Name: "http-allow-methods"},
		{Name: "http-block-methods"},
		{Name: pluginConfigKey},
	})}
	higress = &Controller{"Higress", controllers.PrefixesOf["higress"], withAccess("higress", nil)}
	skipper = &Controller{"Skipper", []string{"zalando.org/"}, []Row[any]{
		{Name: "skipper-filter", Aliases: []string{"ratelimit"}, Type: eskip}, // both take any filter
		{Name: "skipper-predicate", Type: eskip},
		{Name: "skipper-routes", Type: eskip},
	}}
	yarp = &Controller{"YARP", []string{"yarp.ingress.kubernetes.io/"}, []Row[any]{
		{Name: "authorization-policy", Type: onIf("policy", func(s string) bool { return !strings.EqualFold(s, "anonymous") })},
	}}

	gateways = []cloud{{apisix, "apisix"}, {higress, "higress"}, {skipper, "skipper"}, {yarp, "yarp"}}
)

// eskip is Skipper's language. A text in it is on if it calls a filter or a predicate that keeps clients out.
var eskip = onIf("eskip", func(s string) bool { return eskipGuard.MatchString(eskipText.ReplaceAllString(s, "")) })

var (
	// eskipText matches both kinds of string, a comment, and a regular expression.
	eskipText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60|//.*|/(?:\[[^\]\n]*\]|[^/\\\n]|\\.)+/`)

	eskipGuard = regexp.MustCompile(`\b(?:` + guardFilters + `|` + guardPredicates + `)\s*\(|` + refusals)
)

const (
	guardFilters    = `basicAuth|webhook|(?:grant|oidc)ClaimsQuery|(?:oauth|secureOauth|jwtValidation|opa|mtls|blockContent)\w*`
	guardPredicates = `Source|SourceFromLast|ClientIP|HeaderSHA256|JWTPayload\w*|False`
	// A route with neither filters nor a backend answers 404.
	refusals = `\bstatus\s*\(\s*40[1345]|(?:^|;)[^;>]*->\s*<shunt>`
)

const pluginConfigKey = "k8s.apisix.apache.org/plugin-config-name"

// guardPlugin matches the names of APISIX's plugins that keep clients out, or that run the user's own rules or code.
var guardPlugin = regexp.MustCompile(`auth|restriction|rbac|openid|^opa$|^jwe|csrf|blocker|waf|` +
	`validation|fault-injection|workflow|serverless|ext-plugin`)

// pluginsOf returns the plugins of an ApisixPluginConfig, which do not exist if c lacks it.
func pluginsOf(c *ingress.Cluster, namespace, name string) jsonread.Value {
	ref := ingress.ObjectRef{Group: "apisix.apache.org", Kind: "ApisixPluginConfig", Namespace: namespace, Name: name}
	return specOf(c, ref).Get("plugins")
}

// namesUnknownPlugins reports whether an annotation names an ApisixPluginConfig that the cluster lacks.
func (r *Reader[S]) namesUnknownPlugins(key, value string) bool {
	return key == pluginConfigKey && value != "" && !pluginsOf(r.cluster, r.Source.Namespace, value).Exists()
}

// WithoutOpenPlugins returns the annotations of an Ingress, except for the name of an ApisixPluginConfig
// that keeps nobody out. One that c does not have counts as a guard.
func WithoutOpenPlugins(in *ingress.Ingress, c *ingress.Cluster) map[string]string {
	name := in.Annotations[pluginConfigKey]
	if name == "" {
		return in.Annotations
	}
	plugins := pluginsOf(c, in.Source().Namespace, name)
	isGuard := func(plugin jsonread.Value) bool {
		return plugin.Get("enable").Raw != "false" && guardPlugin.MatchString(plugin.Get("name").Text())
	}
	if !plugins.Exists() || slices.ContainsFunc(plugins.Items(), isGuard) {
		return in.Annotations
	}
	rest := maps.Clone(in.Annotations)
	delete(rest, pluginConfigKey)
	return rest
}

// higressEnforces reports whether an annotation of ingress-nginx is a guard in Higress, which reads
// its own under that prefix too.
func higressEnforces(key, value string) bool {
	name, ok := strings.CutPrefix(key, IngressNginx.Prefixes[0])
	return ok && higress.HasGuard(map[string]string{higress.Prefixes[0] + name: value})
}
