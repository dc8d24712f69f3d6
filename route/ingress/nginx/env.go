package nginx

// This file has what all Ingresses of one translation share.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var controllerSource = ingress.Source{Kind: ingress.KindController, Namespace: "ingress-nginx", Name: "default-server"}.Object()

// An env is what one translation depends on besides its Ingresses.
type env struct {
	cluster  *ingress.Cluster
	settings settings // without the keys that globals has read; nil if there is no ConfigMap
	globals  *globals
	profile

	hasCertificate func(Host) bool // may be nil
}

// quirk reports a behaviour of the controller that Strict does not have: with the given
// severity in Compat, where it applies, and as a note in Strict.
func (e env) quirk(r *dialect.Report, s ingress.Severity, code ingress.Code, at rewrite.Origin, compat, strict string) {
	if e.notesQuirks {
		r.Add(s, code, at, "%s; in Strict mode %s", compat, strict)
	} else {
		r.Note(code, at, "in Compat mode %s; here %s", compat, strict)
	}
}

// globals are what all paths of one translation share.
type globals struct {
	dialect.Reader[*globals]
	cluster *ingress.Cluster

	defaultBackend *ingress.Backend
	hsts           string
	compression    []ingress.Compression
	blockedWords   []string
	// These scripts have only headers. http holds those of the keys that are not snippets.
	http, server, location *script

	retry *ingress.Retry // the default
	lists map[extension][]string
}

// An extension is a list that extend has returned, and one more name.
type extension struct {
	list *string
	name string
}

// extend is append for the few different lists of defaults, which all entries share.
func (g *globals) extend(list []string, name string) []string {
	key := extension{name: name}
	if len(list) > 0 {
		key.list = &list[0]
	}
	if g.lists[key] == nil {
		g.lists[key] = slices.Clip(append(list, name))
	}
	return g.lists[key]
}
