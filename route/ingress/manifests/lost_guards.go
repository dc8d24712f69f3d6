package manifests

// This file decides which mistakes may have lost a guard, so that the gateway has to refuse the files. That
// takes every route offline, so a mistake counts only if it leaves text unread that can be, or belong to, a guard.

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// An inspector implements the functions of route/ingress/internal/inmanifests, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) LostGuards(s *Set, ofTranslation []ingress.Problem, handled []string) (lost []*ingress.LostGuardError) {
	isReported := make(map[ingress.Source]bool)
	add := func(p Problem) {
		isFinal := s.Attribute(p).Code == p.Code // a Survey blames unrendered files for what rendering would mend
		if object := p.Source.Object(); isFinal && !isReported[object] {
			isReported[object] = true
			lost = append(lost, &ingress.LostGuardError{File: p.Position.File, Line: p.Position.Line, Column: p.Position.Column, Cause: p.Problem})
		}
	}
	for _, p := range slices.Concat(s.losingGuards, s.bypassedIngressRoutes(), s.strayFilters()) {
		if p.Code != CodeGuard || !isHandled(p.Source, handled) {
			add(p)
		}
	}
	mentionsGuard := make(map[*Object]bool)
	for _, p := range ofTranslation {
		o, _, _, _ := s.resolve(p.Source.Object(), "")
		if o == nil || p.Severity == ingress.Note {
			continue
		}
		if _, isKnown := mentionsGuard[o]; !isKnown && missesRequests(p) {
			mentionsGuard[o] = o.mentionsGuard()
		}
		isMisplaced := o.hasStrayGuard(p) || p.Code == CodeGuard && s.isMisnamed(o)
		if mayHideAnyGuard(p) || missesRequests(p) && mentionsGuard[o] || isMisplaced {
			locate := s.Locate
			if errors.Is(p.Err, cause.ErrUnknownKey) {
				locate = s.LocateKey
			}
			add(Problem{locate(p.Source, p.Origin), p})
		}
	}
	return lost
}

// isHandled reports whether a list has the kind of a policy, its name, or both, as in SecurityPolicy/staff.
// A name such as oauth does not count alone, because there it stands for the annotation of that name.
func isHandled(policy ingress.Source, handled []string) bool {
	hasName := slices.Contains(handled, policy.Name) && !dialect.IsNameOfGuard(policy.Name)
	return hasName || slices.Contains(handled, policy.Kind) || slices.Contains(handled, policy.Kind+"/"+policy.Name)
}

// mayHideAnyGuard reports whether p is about an unknown field of a route or a Gateway, which may be a misspelled
// guard, or about an included HTTPProxy that is missing, and whose requests another route gets.
func mayHideAnyGuard(p ingress.Problem) bool {
	isOpenInclude := p.Code == contour.CodeInclude && p.Missing.Name != "" && p.Status == 0
	return isOpenInclude || errors.Is(p.Err, cause.ErrUnknownKey)
}

// missesRequests reports whether p is about a host or a match that is invalid or is not read.
func missesRequests(p ingress.Problem) bool {
	switch p.Code {
	case gateway.CodeHostname, gateway.CodeMatch, contour.CodeHost, contour.CodeCondition:
		return p.Severity == ingress.Error
	case gateway.CodeLimit:
		return p.Remedy == nil // that of the route budget names an option
	case ingress.CodeBadEntry:
		return p.Origin.Key == "host"
	}
	return false
}

// hasStrayGuard reports whether p is about a guard of an HTTPProxy that a dash has made a route of its own.
func (o *Object) hasStrayGuard(p ingress.Problem) bool {
	route := o.root().Get("spec", "routes").Item(p.Source.Rule)
	isSet := func(field string) bool { return route.Get(field) != nil }
	return p.Code == contour.CodeRoute && !isSet("conditions") && slices.ContainsFunc(guardFields, isSet)
}

// isMisnamed reports whether a ConfigMap has, but for typing slips, the usual name of a controller's that the Set lacks.
func (s *Set) isMisnamed(o *Object) bool {
	return dialectOfName(o.Ref.Name) == "" && slices.ContainsFunc(controllers.All, func(c controllers.Controller) bool {
		usual := strings.Fields(strings.ReplaceAll(strings.Join(c.ConfigMaps, " "), "*", ""))
		usualWords := slices.Compact(slices.Sorted(strings.SplitSeq(strings.Join(usual, "-"), "-")))
		words := strings.Split(strings.ReplaceAll(o.Ref.Name, ".", "-"), "-")
		for i, word := range words {
			words[i] = cmp.Or(names.Mistyped(word, usualWords), word)
		}
		fits := func(pattern string) bool {
			isMatch, _ := path.Match(names.Joined(pattern), strings.Join(words, ""))
			return isMatch
		}
		isSlip := slices.ContainsFunc(c.ConfigMaps, fits) || names.Mistyped(o.Ref.Name, usual) != ""
		return isSlip && !slices.ContainsFunc(s.configMaps, func(m *Object) bool { return m.configures(nil) == c.Dialect })
	})
}

// strayFilters returns a problem for each guard of an HTTPRoute that a dash has made a rule of its own. That
// takes another rule that forwards, which the guard was meant for.
func (s *Set) strayFilters() []Problem {
	var found Set // s must not change once it has been read
	forwards := func(r gateway.Rule) bool { return len(r.BackendRefs) > 0 }
	mayGuard := s.middlewareMayGuard()
	for _, o := range s.objects {
		route, _ := o.value.(*gateway.HTTPRoute)
		if route == nil || !slices.ContainsFunc(route.Rules, forwards) {
			continue
		}
		for i, rule := range route.Rules {
			isBare := len(rule.Matches) == 0 && !forwards(rule)
			if isBare && o.onlyGuards(i, mayGuard) {
				found.report(ingress.Warning, CodeField, o, o.root().Get("spec", "rules").Item(i), "this rule has neither matches nor backendRefs, so "+
					"its filters guard no other rule: remove the dash that parts them from their rule, or write matches if it is meant to answer itself")
			}
		}
	}
	return found.Problems
}

// onlyGuards reports whether one of the filters of a rule of o may guard, and none answers the request.
func (o *Object) onlyGuards(rule int, mayGuard func(middleware ingress.ObjectRef) bool) (guards bool) {
	for filter := range o.root().Get("spec", "rules").Item(rule).Get("filters").Items() {
		ref := filter.Get("extensionRef")
		switch kind := cmp.Or(ref.Get("kind"), filter.Get("type")).Text(); {
		case kind == "RequestRedirect", kind == "DirectResponse", kind == "HTTPRouteFilter":
			return false
		case kind == "Middleware":
			guards = guards || mayGuard(o.refTo("Middleware", ref))
		case kind == "ExternalAuth", ref != nil:
			guards = true
		}
	}
	return guards
}

// noteLostGuards adds to s.losingGuards those problems of o, from the given index on, that may have lost a guard.
func (s *Set) noteLostGuards(o *Object, from int) {
	mentionsGuard := sync.OnceValue(o.mentionsGuard)
	for i := from; i < len(s.Problems); i++ {
		switch p := &s.Problems[i]; {
		case p.Severity == ingress.Note:
		case p.Code == CodeGuard && o.mayAuthorize(), s.leavesTextUnread(o, p) && mentionsGuard():
			s.losingGuards = append(s.losingGuards, *p)
		}
	}
}

// leavesTextUnread reports whether p says that some or all of o is not read, although o is meant for the gateway.
func (s *Set) leavesTextUnread(o *Object, p *Problem) bool {
	if o.Ref.Kind != "" && !isKnown(o.Ref) && meantKind(o.Ref) == "" && !slices.Contains(routeKinds, o.Ref.Kind) && !o.isListenerSet() {
		return false
	}
	switch p.Code {
	case CodeValue, CodeObject, CodeKind:
		return true
	case CodeDuplicate: // the guards of a second ConfigMap are read
		return o.Ref.Kind != "ConfigMap" && (o.JSON == nil || !bytes.Equal(o.JSON, s.byRef[identity(o.Ref)].JSON))
	}
	return errors.Is(p.Err, cause.ErrUnknownKey)
}

func (o *Object) isListenerSet() bool { return strings.HasSuffix(o.Ref.Kind, "ListenerSet") }

// otherGuardFields are those of Gateways and of Traefik's Middlewares and TLSOptions; see guardFields.
var otherGuardFields = strings.Fields("frontend caCertificateRefs basicAuth digestAuth forwardAuth ipAllowList ipWhiteList clientAuth")

// mentionsGuard reports whether o has the key of a guard at any depth.
func (o *Object) mentionsGuard() (found bool) {
	mayConfigure := cmp.Or(meantKind(o.Ref), o.Ref.Kind, "ConfigMap") == "ConfigMap" && (o.Ref.Name == "" || o.configures(nil) != "")
	o.eachField(func(_, name string, value *document.Node) {
		text := meantText(value)
		isLabel := value.Kind() != document.Object && value.Kind() != document.List
		isField := slices.Contains(guardFields, name) || slices.Contains(otherGuardFields, name) && !isLabel
		isOfListener := name == "type" && text == "ExternalAuth" || strings.HasSuffix(name, "/tls-terminate-mode") && strings.Contains(text, "MUTUAL")
		isAnnotation := dialect.GuardsAmong(map[string]string{name: text}) != nil || dialect.GuardsService(name, text)
		isSetting := mayConfigure && isGuardOfConfigMap(name, text)
		found = found || isField || isOfListener || isAnnotation || isSetting
	})
	return found
}

// harmlessFields are further settings of a policy that keep no client out, although some refuse requests.
var harmlessFields = strings.Fields(`rateLimit cors faultInjection admissionControl accessLog allowGlobalAccess connectionDraining logging
	maxRatePerEndpoint region routingType sessionAffinity sslPolicy timeoutSec`)

// harmlessPolicies are kinds whose fields all keep no client out.
var harmlessPolicies = strings.Fields(`BackendConfigPolicy DNSPolicy GCPSessionAffinityPolicy GCPTrafficDistributionPolicy
	RateLimitPolicy TargetGroupPolicy TLSPolicy`)

// guardPlugin matches the names of Kong's plugins that keep clients out.
var guardPlugin = regexp.MustCompile(`auth|acl|jwt|oidc|openid|saml|opa|restriction|termination|bot-detection`)

// mayAuthorize reports whether o, for which mayGuard holds, may decide who gets in.
func (o *Object) mayAuthorize() bool {
	if strings.HasPrefix(o.Ref.Kind, "Kong") {
		return guardPlugin.MatchString(o.root().Get("plugin").Text())
	}
	return !slices.Contains(harmlessPolicies, o.Ref.Kind) && (o.Ref.Kind == "AuthorizationPolicy" || hasUnknownSetting(o.root().Get("spec")))
}

// hasUnknownSetting reports whether the spec of a policy has more than its targets and harmless settings.
func hasUnknownSetting(spec *document.Node) bool {
	for key, value := range spec.Members() {
		switch name := key.Text(); {
		case slices.Contains([]string{"default", "defaults", "override", "overrides"}, name): // they wrap the settings
			if hasUnknownSetting(value) {
				return true
			}
		case !slices.Contains(targetFields, name) && !slices.Contains(harmlessFields, name) && !isTuning(name, value):
			return true
		}
	}
	return spec == nil // its key may be misspelled
}
