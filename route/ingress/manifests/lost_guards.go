package manifests

// This file decides which mistakes may have lost a guard, so that the gateway has to refuse the files. That
// takes every route offline, so a mistake counts only if it leaves text unread that can be, or belong to, a guard.

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// An inspector implements the functions of internal/inspect/inmanifests, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) LostGuards(s *Set, ofTranslation []ingress.Problem, handled []string) (lost []*ingress.LostGuardError) {
	isReported := make(map[ingress.Source]bool)
	add := func(p Problem) {
		isFinal := s.Attribute(p).Code == p.Code // otherwise rendering may mend it
		if object := p.Source.Object(); isFinal && !isReported[object] {
			isReported[object] = true
			lost = append(lost, &ingress.LostGuardError{File: p.Position.File, Line: p.Position.Line, Column: p.Position.Column, Cause: p.Problem})
		}
	}
	for _, p := range s.losingGuards {
		if p.Code != CodeGuard || !slices.Contains(handled, p.Source.Kind) && !slices.Contains(handled, p.Source.Name) {
			add(p)
		}
	}
	mentionsGuard := make(map[*Object]bool)
	for _, p := range ofTranslation {
		o := s.Find(ingress.ObjectRef{Kind: p.Source.Kind, Namespace: p.Source.Namespace, Name: p.Source.Name})
		if o == nil || p.Severity == ingress.Note {
			continue
		}
		if _, isKnown := mentionsGuard[o]; !isKnown && missesRequests(p) {
			mentionsGuard[o] = o.mentionsGuard()
		}
		if mayHideAnyGuard(p) || missesRequests(p) && mentionsGuard[o] {
			locate := s.Locate
			if errors.Is(p.Err, cause.ErrUnknownKey) {
				locate = s.LocateKey
			}
			add(Problem{locate(p.Source, p.Origin), p})
		}
	}
	return lost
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
	case gateway.CodeHostname, gateway.CodeMatch, contour.CodeHost, contour.CodeCondition, contour.CodeRoute:
		return p.Severity == ingress.Error
	case gateway.CodeLimit:
		return p.Remedy == nil // that of the route budget names an option
	case ingress.CodeBadEntry:
		return p.Origin.Key == "host"
	}
	return false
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
	if o.Ref.Kind != "" && !isKnown(o.Ref) && meantKind(o.Ref) == "" && !slices.Contains(routeKinds, o.Ref.Kind) {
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

// otherGuardFields are those of Gateways and of Traefik's Middlewares and TLSOptions; see guardFields.
var otherGuardFields = strings.Fields("frontend basicAuth digestAuth forwardAuth ipAllowList ipWhiteList clientAuth")

// mentionsGuard reports whether o has the key of a guard at any depth.
func (o *Object) mentionsGuard() (found bool) {
	o.eachField(func(_, name string, value *document.Node) {
		text := meantText(value)
		isField := slices.Contains(guardFields, name) || slices.Contains(otherGuardFields, name) && value.Kind() == document.Object
		isAnnotation := dialect.GuardsAmong(map[string]string{name: text}) != nil || dialect.GuardsService(name, text)
		found = found || isField || isAnnotation || o.Ref.Kind == "ConfigMap" && o.configures(nil) != "" && isGuardOfConfigMap(name, text)
	})
	return found
}

// trafficFields are the settings of a policy that refuse some requests, but keep no client out.
var trafficFields = strings.Fields("rateLimit cors faultInjection")

// guardPlugin matches the names of Kong's plugins that keep clients out.
var guardPlugin = regexp.MustCompile(`auth|acl|jwt|oidc|openid|saml|opa|restriction|termination|bot-detection`)

// mayAuthorize reports whether o, for which mayGuard holds, may decide who gets in.
func (o *Object) mayAuthorize() bool {
	if strings.HasPrefix(o.Ref.Kind, "Kong") {
		return guardPlugin.MatchString(o.root().Get("plugin").Text())
	}
	return !onlyTunes(o.root().Get("spec"), trafficFields...)
}
