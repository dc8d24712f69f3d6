package controller

import (
	"cmp"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// Codes of the problems that only a controller can find.
const (
	codeUndecodable    ingress.Code = "undecodable"
	codeCertificate    ingress.Code = "certificate"
	codeConfigMap      ingress.Code = "configmap"
	codeCatchAll       ingress.Code = "catch-all"
	codeExternalName   ingress.Code = "external-name"
	codeInfrastructure ingress.Code = "infrastructure"
)

// A view is the cluster as one build sees it. It records what the build reads,
// including what is missing, so that only a change of that causes another build.
// After the build it is immutable.
type view struct {
	store    *store
	cluster  *ingress.Cluster
	read     map[key]*object
	filters  map[*kind]func(*object) bool
	lists    map[*kind][]*object
	problems []ingress.Problem
	dropped  []ingress.Entry // the guarded paths of undecodable objects
	routes   int
	expiries map[servedSecret]time.Time

	missesConfigMap bool
	dropIn          bool
	// incomplete says what the build needs and could not read. It is then repeated.
	incomplete error
	retry      time.Time // when to build again although nothing has changed, or zero
}

// A servedSecret is a Secret whose certificate is served for a host.
type servedSecret struct {
	host   string
	secret key
}

// noteExpiry records a certificate for the metrics. As in ingress-nginx, the empty host is called _.
func (v *view) noteExpiry(host string, secret key, certificate *tls.Certificate) {
	v.expiries[servedSecret{cmp.Or(host, "_"), secret}] = certificate.Leaf.NotAfter
}

func newView(s *store) *view {
	v := &view{
		store:    s,
		expiries: make(map[servedSecret]time.Time),
		read:     make(map[key]*object),
		filters:  make(map[*kind]func(*object) bool),
		lists:    make(map[*kind][]*object),
	}
	var grants *gateway.Grants
	v.cluster = &ingress.Cluster{Service: v.service, Object: v.objectJSON, Grant: func(from, to ingress.ObjectRef) bool {
		if grants == nil {
			grants = new(gateway.Grants)
			for _, o := range v.list(referenceGrants, func(*object) bool { return true }) {
				spec := valueOf[referenceGrant](o).Spec
				grants.Add(o.namespace, spec.From, spec.To)
			}
		}
		return grants.Allow(from, to)
	}}
	return v
}

// get returns an object, or nil. It returns the same version each time.
func (v *view) get(k key) *object {
	o, ok := v.read[k]
	if !ok {
		o = v.store.get(k)
		v.read[k] = o
	}
	return o
}

// load is like get, but also works for the kinds that are fetched on demand.
func (v *view) load(k key) *object {
	o, err := v.store.contents.of(v.get(k))
	v.lacks(err)
	return o
}

// lacks marks the build as incomplete if err is not nil, and reports whether it did.
func (v *view) lacks(err error) bool {
	if err != nil {
		v.incomplete, v.retry = err, time.Now().Add(retryInterval)
	}
	return err != nil
}

// outdated reports whether the build has to be repeated.
func (v *view) outdated(changes map[key]*object) bool {
	return v.affectedBy(changes) || !v.retry.IsZero() && time.Now().After(v.retry)
}

// list returns the objects that pass a filter, oldest first, and reports those that
// could not be decoded. A build may use only one filter for each kind, and gets the
// same list each time.
func (v *view) list(k *kind, filter func(*object) bool) (objects []*object) {
	if objects, ok := v.lists[k]; ok {
		return objects
	}
	v.filters[k] = filter
	for _, o := range v.store.list(k) {
		if !filter(o) {
			continue
		}
		if _, ok := v.read[o.key]; !ok { // or a change since get would go unnoticed
			v.read[o.key] = o
		}
		if o.err != nil {
			v.errorf(o.source(), codeUndecodable, "the object is ignored: %v", o.err)
			v.dropped = append(v.dropped, o.dropped...)
			continue
		}
		objects = append(objects, o)
	}
	slices.SortFunc(objects, func(a, b *object) int {
		if a.created != b.created {
			return cmp.Compare(a.created, b.created)
		}
		return cmp.Or(strings.Compare(a.namespace, b.namespace), strings.Compare(a.name, b.name))
	})
	v.lists[k] = objects
	return objects
}

// affectedBy reports whether the changes could alter the result of the build.
func (v *view) affectedBy(changes map[key]*object) bool {
	for k, o := range changes {
		old, read := v.read[k]
		filter := v.filters[k.kind]
		matters := read
		if !read && o != nil && filter != nil {
			matters = filter(o) // the build would list it now
		}
		if matters && !same(old, o) {
			return true
		}
	}
	return false
}

func (v *view) errorf(at ingress.Source, code ingress.Code, format string, args ...any) {
	v.problems = append(v.problems, ingress.Problem{Code: code, Source: at, Detail: fmt.Sprintf(format, args...)})
}

func (v *view) service(namespace, name string) (ingress.ServiceInfo, bool) {
	s := valueOf[endpoints.Service](v.get(key{services, namespace, name}))
	if s == nil || s.ExternalName != "" && !v.store.endpoints.ExternalNames {
		return ingress.ServiceInfo{}, false
	}
	if v.dropIn {
		return s.LenientInfo(), true
	}
	return s.Info, true
}

func (v *view) objectJSON(ref ingress.ObjectRef) ([]byte, bool) {
	i := slices.IndexFunc(kinds, func(k *kind) bool { return k.group == ref.Group && k.name == ref.Kind })
	if i < 0 {
		return nil, false
	}
	o := v.load(key{kinds[i], ref.Namespace, ref.Name})
	if o == nil && kinds[i] == configMaps {
		o = v.load(key{otherConfigMaps, ref.Namespace, ref.Name})
		v.missesConfigMap = v.missesConfigMap || o == nil
	}
	if ref.Kind == "TLSOption" && ref.Namespace == "" { // Traefik's default may be in any namespace
		o = cmp.Or(v.list(kinds[i], func(o *object) bool { return o.name == "default" })...)
	}
	if o == nil {
		return nil, false
	}
	if data, ok := o.value.([]byte); ok || o.value == nil {
		return data, ok
	}
	data, err := json.Marshal(o.value) // such as a Secret or a ConfigMap
	return data, err == nil
}

// checkBackend reports what only the cluster knows about a backend, and whether it can be used.
func (v *view) checkBackend(route ingress.Source, b ingress.Backend) bool {
	at, s := route.Object(), valueOf[endpoints.Service](v.read[key{services, b.Service.Namespace, b.Service.Name}])
	switch {
	case s == nil:
	case s.ExternalName != "" && !v.store.endpoints.ExternalNames:
		v.errorf(at, codeExternalName, "Service %s is ignored, because an ExternalName can lead into other namespaces: "+
			"use another type, or start the controller with -external-names", s.Name)
	case !b.Invalid && b.Scheme == "https" && b.CASecret != "":
		if err := v.checkCA(keyOf(at), &b); err != nil {
			v.errorf(at, codeCertificate, "requests for Service %s are answered with 500: %v", s.Name, err)
			return false
		}
	}
	return true
}
