package dialects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

const (
	officeOnly = `whitelist-source-range: 10.0.0.0/8`
	noGuard    = `proxy-body-size: 8m`
)

// installed returns the IngressClass and the ConfigMap of a release of ingress-nginx, and an Ingress
// for the host that has the name of the class.
func installed(name, data string) []string {
	const labels = `labels: {app.kubernetes.io/name: ingress-nginx, app.kubernetes.io/instance: NAME}`
	objects := []string{
		`{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: NAME, ` + labels + `}, spec: {controller: k8s.io/ingress-nginx-NAME}}`,
		`{apiVersion: v1, kind: ConfigMap, metadata: {name: ingress-nginx-controller, namespace: NAME, ` + labels + `}, data: {` + data + `}}`,
		ofClass("NAME", "NAME"),
	}
	for i := range objects {
		objects[i] = strings.ReplaceAll(objects[i], "NAME", name)
	}
	return objects
}

func ofClass(host, class string) string {
	return fmt.Sprintf(`{kind: Ingress, metadata: {name: %[1]s}, spec: {ingressClassName: %[2]q, rules: [
  {host: %[1]s, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}}`, host, class)
}

func replacing(objects []string, from, to string) []string {
	return strings.Split(strings.ReplaceAll(strings.Join(objects, "\x00"), from, to), "\x00")
}

func TestReleasesHaveTheirOwnConfigMaps(t *testing.T) {
	public, internal := installed("public", noGuard), installed("internal", officeOnly)
	both := slices.Concat(public, internal)
	const secondClass = `{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: office}, spec: {controller: k8s.io/ingress-nginx-internal}}`
	const stray = `{apiVersion: v1, kind: ConfigMap, metadata: {name: nginx-configuration}, data: {` + officeOnly + `}}`
	sameName := slices.Concat(
		replacing(public, "instance: public}", "instance: a}, annotations: {meta.helm.sh/release-namespace: public}"),
		replacing(internal, "instance: internal}", "instance: a}, annotations: {meta.helm.sh/release-namespace: internal}"))
	for _, c := range []struct {
		name     string
		objects  []string
		answers  string // for the hosts public, internal and other
		reported string // the severities of the problems with a second ConfigMap
	}{
		{"public first", both, "open guarded 404", ""},
		{"internal first", slices.Concat(internal, public), "open guarded 404", ""},
		{"one name in two namespaces", sameName, "open guarded 404", ""},
		{"a second class of one controller", slices.Concat(both, []string{secondClass, ofClass("other", "office")}), "open guarded guarded", ""},
		{"an Ingress of neither class", slices.Concat(both, []string{ofClass("other", "nginx")}), "open guarded closed", "error"},
		{"an Ingress without a class", replacing(slices.Concat(both, []string{ofClass("other", "")}), `ingressClassName: "", `, ""), "open guarded closed", "error"},
		{"no labels", replacing(both, "app.kubernetes.io/instance", "tier"), "closed closed 404", "error"},
		{"one spec.controller", replacing(both, "ingress-nginx-internal", "ingress-nginx-public"), "closed closed 404", "error"},
		{"a third ConfigMap", slices.Concat(both, []string{stray}), "closed closed 404", "error error"},
		{"neither class, and no guard", append(replacing(both, officeOnly, `hsts: "false"`), ofClass("other", "nginx")), "open open open", "warning"},
	} {
		for _, opts := range []dialects.Options{{}, {Mode: ingress.Compat, DropIn: true}, {HostOwners: true}} {
			opts.Enforce = admitAll
			answers, reported := loadReleases(t, c.objects, &opts)
			assert.Equal(t, c.answers, answers, c.name)
			assert.Equal(t, c.reported, reported, c.name)
		}
	}
}

// All classes of F5's controller have one spec.controller.
func TestReleasesOfF5(t *testing.T) {
	objects := slices.Concat(installed("public", `client-max-body-size: 8m`), installed("internal", `server-snippets: "deny all;"`))
	objects = replacing(objects, "k8s.io/ingress-nginx-public", "nginx.org/ingress-controller")
	objects = replacing(objects, "k8s.io/ingress-nginx-internal", "nginx.org/ingress-controller")
	objects = replacing(replacing(objects, "ingress-nginx-controller", "nginx-config"), "ingress-nginx", "nginx-ingress")
	answers, reported := loadReleases(t, objects, &dialects.Options{Enforce: admitAll})
	assert.Equal(t, "open closed 404", answers)
	assert.Empty(t, reported)
}

func TestChosenConfigMapAppliesToAllReleases(t *testing.T) {
	both := slices.Concat(installed("public", noGuard), installed("internal", officeOnly))
	answers, _ := loadReleases(t, both, &dialects.Options{Enforce: admitAll, ConfigMapNames: map[string]string{"nginx": "internal/ingress-nginx-controller"}})
	assert.Equal(t, "guarded guarded 404", answers)
	answers, _ = loadReleases(t, both, &dialects.Options{Enforce: admitAll, ConfigMaps: map[string]*ingress.ConfigMap{"nginx": {Name: "own"}}})
	assert.Equal(t, "closed closed 404", answers)

	found, _ := read(t, both...).ConfigMaps(nil)
	answers, _ = loadReleases(t, both, &dialects.Options{Enforce: admitAll, ConfigMaps: found})
	assert.Equal(t, "open guarded 404", answers, "passing on what the Set has found chooses nothing")
}

func TestReleasesShareOneDefaultServer(t *testing.T) {
	public, internal := installed("public", noGuard), installed("internal", officeOnly)
	for _, objects := range [][]string{slices.Concat(public, internal), slices.Concat(public[:2], internal)} {
		config := dialects.ObjectsOf(read(t, objects...), nil).Compile(read(t, objects...).Cluster(), &dialects.Options{DropIn: true, Enforce: admitAll})
		assert.Equal(t, "200", decide(config.Site, "http://unknown/healthz"))
		assert.Empty(t, config.Problems)
		for _, d := range config.Decisions {
			assert.Equal(t, "nginx", d.Rewriter)
		}
	}
}

func loadReleases(t *testing.T, objects []string, opts *dialects.Options) (answers, reported string) {
	s, problems := dialects.Load(read(t, objects...), nil, opts)
	var words, severities []string
	for _, host := range []string{"public", "internal", "other"} {
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: host, Path: "/"}}, nil)
		switch r := d.Route; {
		case r == nil:
			words = append(words, "404")
		case r.Entry.IsClosed():
			words = append(words, "closed")
		case r.Entry.Policies.Guarded():
			words = append(words, "guarded")
		default:
			words = append(words, "open")
		}
	}
	for _, p := range problems {
		if p.Code == manifests.CodeKind {
			severities = append(severities, p.Severity.String())
		}
	}
	return strings.Join(words, " "), strings.Join(severities, " ")
}
