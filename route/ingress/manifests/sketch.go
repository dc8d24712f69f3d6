package manifests

// This file guesses what is in a file that cannot be parsed.

import (
	"bytes"
	"cmp"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// A sketch is what the text of one document seems to say.
type sketch struct {
	findings
	kind, namespace, name string // empty if they are absent, encrypted or templates
	matters               bool   // it may route or guard requests
}

// unknownValue stands for a value that is not at hand. With it, every guard is in force.
const unknownValue = "unknown"

// maxSketched is the size of the largest file that is searched.
const maxSketched = 16 << 20

var (
	separator    = regexp.MustCompile(`(?m)^---`)
	topLevelKind = regexp.MustCompile(`(?m)^kind[ \t]*:[ \t]*["']?(\w+)["']?(?:\s|$)`)
	keyAndValue  = regexp.MustCompile(`([\w./-]+)["']?[ \t]*:[ \t]*["']?((?:\{\{|[^\s"',\[{])[^\s"',]*)?`)
	hostnameList = regexp.MustCompile(`hostnames["']?:([^:]*)`)
	dottedName   = regexp.MustCompile(`[\w*${}-]+(?:\.[\w${}-]+)+|\{\{`)
	routingGroup = regexp.MustCompile(`networking\.k8s\.io/|^(?:extensions|projectcontour\.io|traefik\.)`)
	routeKeys    = strings.Fields("backendRefs defaultBackend ingressClassName parentRefs pathType virtualhost")
)

// readText returns a file in UTF-8 with Unix line endings, if it can be searched.
func readText(fsys fs.FS, file string) (text string, ok bool) {
	f, err := fsys.Open(file)
	if err != nil {
		return "", false
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxSketched+1))
	if err != nil || len(data) > maxSketched {
		return "", false
	}
	return strings.Join(document.Lines(data), "\n"), true
}

// sketchAll returns a sketch of each document in text.
func sketchAll(text string) (list []sketch) {
	for _, doc := range separator.Split(text, -1) {
		if k := sketchOne(doc); k.matters || k.kind != "" {
			list = append(list, k)
		}
	}
	return list
}

func sketchOne(text string) (k sketch) {
	var outer, all []string // kinds
	for _, m := range topLevelKind.FindAllStringSubmatch(text, -1) {
		outer = append(outer, m[1])
	}
	var hasRoutes, routing, annotated, attached, authenticating bool
	for _, m := range keyAndValue.FindAllStringSubmatch(text, -1) {
		switch key, value := m[1], strings.TrimRight(m[2], "}]"); key {
		case "kind":
			all = append(all, value)
		case "apiVersion":
			routing = routing || routingGroup.MatchString(value)
		case "name":
			k.name = cmp.Or(k.name, value)
		case "namespace":
			k.namespace = cmp.Or(k.namespace, value)
		case "host", "fqdn":
			k.hosts = append(k.hosts, value)
		case "path", "prefix", "exact", "regex", "value":
			if value != "" && (key != "value" || value[0] == '/' || value[0] == '{') {
				k.paths = append(k.paths, overlap.DroppedPatterns("", value, false)...)
			}
		default:
			k.addGuard(key, cmp.Or(value, unknownValue))
			hasRoutes = hasRoutes || slices.Contains(routeKeys, key)
			annotated = annotated || isControllerAnnotation(key)
			attached = attached || slices.Contains(targetFields, key)
			authenticating = authenticating || seemsToAuthenticate(key, value)
		}
	}
	for _, m := range hostnameList.FindAllStringSubmatch(text, -1) {
		k.hosts = append(k.hosts, dottedName.FindAllString(m[1], -1)...)
	}
	if !isSubdomain(k.name) {
		k.name = ""
	}
	if outer == nil || strings.HasSuffix(outer[0], "List") { // any of the kinds may be an object's
		outer, k.matters = all, hasRoutes || routing && cmp.Or(all...) == ""
	}
	for _, kind := range outer {
		mayGuard := attached && strings.HasSuffix(kind, "Policy") || authenticating && slices.Contains(extensionKinds, kind)
		hasSettings := kind == "Service" && annotated || kind == "ConfigMap" && dialectOfName(k.name) != ""
		if shapesRoutes(kind) || hasSettings || mayGuard {
			k.kind, k.matters = kind, true
			return k
		}
	}
	if !k.matters {
		k.kind = cmp.Or(outer...)
	}
	return k
}

// sketchEncrypted describes o if SOPS has encrypted it, which leaves the keys readable.
func (o *Object) sketchEncrypted() (k sketch, encrypted bool) {
	if !bytes.Contains(o.JSON, []byte(ciphertext)) || o.root().Get("sops").Kind() != document.Object {
		return k, false
	}
	return sketchOne("kind: " + o.Ref.Kind + "\n" + string(o.JSON)), true
}

// hidesGuard reports whether o is a guarded route whose kind or hosts are encrypted, so
// that a broader route would get its requests.
func (o *Object) hidesGuard() bool {
	k, _ := o.sketchEncrypted()
	if k.guards == nil {
		return false
	}
	hidesKind := k.kind == ""
	hidesHosts := k.hosts == nil || slices.ContainsFunc(k.hosts, isPlaceholder)
	return hidesKind || slices.Contains(routeKinds, k.kind) && hidesHosts
}

// ciphertext begins each value that SOPS has encrypted.
const ciphertext = "ENC["

// isPlaceholder reports whether a value is encrypted, or has a variable or a template action.
func isPlaceholder(value string) bool {
	return strings.HasPrefix(value, ciphertext) || strings.Contains(value, "{")
}

// shapesRoutes reports whether every object of a kind, which may be misspelled, has a
// say in what becomes of requests.
func shapesRoutes(kind string) bool {
	switch meantKind(ingress.ObjectRef{Kind: kind}) {
	case "Service", "ConfigMap", "Namespace", "ServiceEntry":
		return false
	case "":
		return slices.Contains(trafficKinds, kind) || kind == "AuthorizationPolicy" || strings.HasPrefix(kind, "Kong")
	}
	return true
}

func anyMatters(list []sketch) bool {
	return slices.ContainsFunc(list, func(k sketch) bool { return k.matters })
}

// salvageSketches closes the paths that a broken file seems to guard.
func (s *Set) salvageSketches(file string, list []sketch) {
	t := &salvager{budget: maxSalvaged}
	for _, k := range list {
		source := ingress.Source{Kind: cmp.Or(k.kind, "Ingress"), Namespace: cmp.Or(k.namespace, "default"), Name: k.name}
		if k.guards != nil && slices.Contains(routeKinds, source.Kind) {
			if slices.ContainsFunc(k.hosts, isPlaceholder) {
				k.hosts = nil // it may be any
			}
			put(&s.salvaged, source.Object(), &Object{file: &document.File{Name: file}})
			s.dropped = t.appendClosed(s.dropped, source, k.findings)
		}
	}
}
