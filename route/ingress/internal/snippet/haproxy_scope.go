package snippet

// This file works out which requests the rules of HAProxy snippets can reject. It errs on the side
// of more: a term of a condition that it does not understand is taken to hold.

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// A Scope is some requests. An empty field restricts nothing.
type Scope struct {
	Host, Method string
	Paths
}

// Paths are a test of the path, with one value.
type Paths struct {
	Match   Match
	Text    string // a plain path or a part of one, or a valid expression
	AnyCase bool
}

// A Match is how HAProxy compares a value.
type Match string

// The methods of matching that are understood.
const (
	Equals     Match = "str"
	BeginsWith Match = "beg"
	EndsWith   Match = "end"
	Contains   Match = "sub"
	Expression Match = "reg"
)

// maxScopes bounds the scopes of a backend. With more, any request counts as rejected.
const maxScopes = 64

// Rejections are the requests that the snippets of one backend may keep from it. The zero value has none.
type Rejections struct {
	scopes   []Scope
	anything bool
	// The conditions of all snippets see what one has done to a request or to a named ACL.
	changesRequest, changesHost bool
	acls                        map[string]string
	aclsDiffer                  bool
}

// Some reports whether any request may be rejected.
func (r Rejections) Some() bool { return r.anything || len(r.scopes) > 0 }

// Scopes returns the requests that may be rejected, or false if that can be any.
func (r Rejections) Scopes() (_ []Scope, bounded bool) {
	switch {
	case !r.Some():
		return nil, true
	case r.anything, r.changesRequest, r.aclsDiffer, len(r.scopes) > maxScopes:
		return nil, false
	case r.changesHost:
		return AnyHost(r.scopes)
	}
	return r.scopes, true
}

// Effects returns only what the snippets do to the conditions of others.
func (r Rejections) Effects() Rejections {
	r.scopes, r.anything = nil, false
	return r
}

// AnyHost returns scopes without their hosts, for requests whose Host has been changed.
func AnyHost(scopes []Scope) (list []Scope, bounded bool) {
	for _, s := range scopes {
		s.Host = ""
		list = append(list, s)
	}
	return list, !slices.Contains(list, Scope{})
}

// With returns the rejections of a backend that has the snippets of both.
func (r Rejections) With(other Rejections) Rejections {
	r.anything = r.anything || other.anything
	r.changesRequest = r.changesRequest || other.changesRequest
	r.changesHost = r.changesHost || other.changesHost
	r.aclsDiffer = r.aclsDiffer || other.aclsDiffer
	r.scopes = slices.Clip(r.scopes)
	for _, s := range other.scopes {
		if len(r.scopes) <= maxScopes && !slices.Contains(r.scopes, s) {
			r.scopes = append(r.scopes, s)
		}
	}
	if len(other.acls) == 0 || r.aclsDiffer {
		return r
	}
	acls := maps.Clone(other.acls)
	for name, text := range r.acls {
		r.aclsDiffer = r.aclsDiffer || cmp.Or(acls[name], text) != text
		acls[name] = text
	}
	r.acls, r.aclsDiffer = acls, r.aclsDiffer || len(acls) > maxScopes
	return r
}

// HAProxyRejections returns the requests that a snippet may keep from its backend.
func HAProxyRejections(text string) Rejections {
	list, bad := HAProxy(text)
	r, named := Rejections{anything: bad >= 0, acls: make(map[string]string)}, make(acls)
	for _, d := range list {
		switch {
		case d.Name == "acl" && len(d.Args) > 1:
			named.define(d.Args[0], d.Args[1:])
			r.acls[d.Args[0]] = text
		case HAProxyClass(d) != class.Rewrite:
		case len(d.Args) > 1 && isHost(d.Args[1]):
			r.changesHost = true
		default:
			r.changesRequest = true
		}
	}
	for _, d := range list {
		if HAProxyRejects(d) {
			scopes := named.ofRule(d)
			r = r.With(Rejections{scopes: scopes, anything: slices.Contains(scopes, Scope{})})
		}
	}
	return r
}

// everything is the scopes of a term that restricts nothing.
var everything = []Scope{{}}

// acls has the scopes of each named ACL.
type acls map[string][]Scope

// define adds a line to an ACL, which holds if any of its lines does.
func (a acls) define(name string, test []string) {
	a[name] = limited(append(a[name], scopesOf(test)...))
}

func limited(scopes []Scope) []Scope {
	if len(scopes) == 0 || len(scopes) > maxScopes {
		return everything
	}
	return scopes
}

// ofRule returns the requests for which a rule can act.
func (a acls) ofRule(d Directive) []Scope {
	i := slices.Index(d.Args, "if")
	onRequest := d.Name == "http-request" || d.Name == "redirect"
	hasOneIf := i >= 0 && !slices.Contains(d.Args[i+1:], "if")
	if !onRequest || !hasOneIf || slices.Contains(d.Args, "unless") {
		return everything
	}
	var alternatives []Scope
	all := everything
	for words := d.Args[i+1:]; len(words) > 0; {
		if words[0] == "||" || strings.EqualFold(words[0], "or") {
			alternatives, all, words = limited(append(alternatives, all...)), everything, words[1:]
			continue
		}
		var term []Scope
		term, words = a.cutTerm(words)
		all = intersect(all, term)
	}
	return limited(append(alternatives, all...))
}

// cutTerm returns the scopes of the first term of a condition, and the words after it.
func (a acls) cutTerm(words []string) (_ []Scope, rest []string) {
	negated := false
	for len(words) > 1 && strings.Trim(words[0], "!") == "" {
		negated, words = true, words[1:]
	}
	name := strings.TrimLeft(words[0], "!")
	negated = negated || name != words[0]
	scopes, rest := a[name], words[1:]
	if name == "{" {
		end := slices.Index(words, "}")
		if end < 0 {
			return everything, nil
		}
		scopes, rest = scopesOf(words[1:end]), words[end+1:]
	} else if scopes == nil {
		scopes = predefinedACLs[name]
	}
	if negated {
		return everything, rest
	}
	return limited(scopes), rest
}

var predefinedACLs = acls{
	"METH_CONNECT": {{Method: "CONNECT"}}, "METH_DELETE": {{Method: "DELETE"}}, "METH_GET": {{Method: "GET"}, {Method: "HEAD"}},
	"METH_HEAD": {{Method: "HEAD"}}, "METH_OPTIONS": {{Method: "OPTIONS"}}, "METH_POST": {{Method: "POST"}},
	"METH_PUT": {{Method: "PUT"}}, "METH_TRACE": {{Method: "TRACE"}},
}

// intersect returns the requests that are in both lists, or more. Of two tests of one field it keeps the first.
func intersect(a, b []Scope) (both []Scope) {
	if len(a)*len(b) > maxScopes {
		return a
	}
	for _, x := range a {
		for _, y := range b {
			both = append(both, Scope{cmp.Or(x.Host, y.Host), cmp.Or(x.Method, y.Method), cmp.Or(x.Paths, y.Paths)})
		}
	}
	return both
}

// A test is a fetch with its flags and values, such as "path_beg -i /a /b".
type test struct {
	fetch   string
	match   Match
	anyCase bool
	values  []string
}

func parseTest(words []string) (t test, ok bool) {
	if len(words) == 0 {
		return t, false
	}
	t.fetch, t.match = strings.TrimPrefix(words[0], "req."), Equals
	if match, ok := strings.CutPrefix(t.fetch, "path_"); ok {
		t.fetch, t.match = "path", Match(match)
	}
	for t.values = words[1:]; len(t.values) > 1 && strings.HasPrefix(t.values[0], "-"); t.values = t.values[1:] {
		switch t.values[0] {
		case "-i":
			t.anyCase = true
		case "-m":
			t.match, t.values = Match(t.values[1]), t.values[1:]
		default: // such as -f, which reads a file
			return t, false
		}
	}
	return t, len(t.values) > 0
}

func scopesOf(words []string) (scopes []Scope) {
	t, ok := parseTest(words)
	if !ok {
		return everything
	}
	for _, value := range t.values {
		scopes = append(scopes, t.scopeOf(value))
	}
	return scopes
}

func (t test) scopeOf(value string) Scope {
	switch {
	case t.fetch == "path":
		return Scope{Paths: t.pathsOf(value)}
	case t.match != Equals:
	case t.fetch == "method" && !t.anyCase && strings.Trim(value, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "":
		return Scope{Method: value}
	case strings.EqualFold(t.fetch, "hdr(host)"):
		name, _ := hostname.Split(value)
		host, err := hostname.ParseName(strings.TrimSuffix(name, "."))
		if err == nil {
			return Scope{Host: host}
		}
	}
	return Scope{}
}

// variable matches where HAProxy may have expanded an environment variable.
var variable = regexp.MustCompile(`\$[\w{]`)

// pathsOf returns the paths that one value matches, or the zero Paths if that is not known. HAProxy
// compares escapes as the client has spelled them, so no value may have one.
func (t test) pathsOf(value string) Paths {
	known := false
	switch t.match {
	case Equals:
		known = regex.IsPlainPath(value)
	case BeginsWith:
		known = regex.IsPlainPath(value) && value != "/"
	case EndsWith, Contains:
		known = value != "" && regex.IsPlainPath("/"+strings.TrimPrefix(value, "/"))
	case Expression:
		_, err := regex.ParsePCRE(value)
		known = err == nil && !strings.Contains(value, "%")
	}
	if !known || variable.MatchString(value) {
		return Paths{}
	}
	return Paths{t.match, value, t.anyCase}
}
