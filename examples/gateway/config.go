package main

// This file compiles a manifest and describes its problems.

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// A config is a compiled manifest.
type config struct {
	site     *site.Site
	problems []string // one or more lines each, to print
	faulty   bool     // something that was asked for is not served
	unfit    bool     // it must not replace a configuration that is being served
}

// A loader makes configurations from manifests.
type loader struct {
	upstreams   map[string][]string // addresses by service or namespace/service
	options     rewrite.Options
	guard       *guard.Guard // nil unless policies are enforced
	routeBudget int
	handled     []string // the kinds and names of -handled

	userFiles map[string]string // htpasswd files, by the name that logins give
	users     map[string][]byte // their contents at the last load
}

// optionFlags words the library's remedies for the flags that this program has.
var optionFlags = map[ingress.Option]string{
	ingress.OptionEnforce:       "with -enforce",
	ingress.OptionGuard:         "with -enforce",
	ingress.OptionAllowedHosts:  "with -allow-host",
	ingress.OptionRedirectHosts: "with -allow-host",
	ingress.OptionRouteBudget:   "with -route-budget",
}

// maxFileSize is the limit of package manifests. Parsing takes several times as much memory.
const maxFileSize = 256 << 20

// readFile is like os.ReadFile, but refuses a file above maxFileSize.
func readFile(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	var data []byte
	if info.Size() <= maxFileSize {
		data, err = io.ReadAll(io.LimitReader(f, maxFileSize+1)) // a pipe has no size
	}
	if info.Size() > maxFileSize || len(data) > maxFileSize {
		return nil, fmt.Errorf("%s: the file is larger than %d MiB: shorten it, or divide it among several gateways", name, maxFileSize>>20)
	}
	return data, err
}

// load compiles a manifest or a file of entries. Objects with faults are listed in the problems
// and do not keep others from being served; the error says why nothing can be read.
func (l *loader) load(file string, data []byte) (*config, error) {
	if err := l.readUsers(); err != nil {
		return nil, err
	}
	data = bytes.ReplaceAll(data, []byte("\n\uFEFF"), []byte("\n")) // the byte-order marks of files that were joined
	set := new(manifests.Set)
	err := set.Read(file, bytes.NewReader(data))
	switch {
	case err == nil:
		return l.loadObjects(file, set)
	case isEntryList(data):
		return l.loadEntries(file, data)
	}
	return nil, err
}

func (l *loader) readUsers() error {
	l.users = make(map[string][]byte)
	for name, file := range l.userFiles {
		lines, err := readFile(file)
		if err != nil {
			return fmt.Errorf("-htpasswd %s: %w", name, err)
		}
		l.users[name] = lines
	}
	return nil
}

func (l *loader) loadObjects(file string, set *manifests.Set) (*config, error) {
	c := new(config)
	c.reportUnserved(set)
	c.unfit = len(set.Ingresses())+len(set.HTTPRoutes())+len(set.HTTPProxies()) == 0
	if c.unfit && !c.faulty {
		return nil, fmt.Errorf("%s: there is no Ingress, HTTPRoute or HTTPProxy in this manifest", file)
	}
	cluster, opts := set.Cluster(), &dialects.Options{RedirectHosts: l.options.AllowedHosts, RouteBudget: l.routeBudget}
	opts.Handled = l.handledIn(set)
	cluster.Rewrite, cluster.AssumePort = &l.options, l.assumePort
	if l.guard != nil {
		opts.Enforce = l.guard.Enforce
	}
	var problems []ingress.Problem
	c.site, problems = dialects.Load(set, cluster, opts)
	for _, p := range problems {
		p.Detail = p.Reword(optionFlags)
		at := set.Locate(p.Source, p.Origin)
		if lost, ok := p.Err.(*ingress.LostGuardError); ok {
			at = manifests.Position{File: lost.File, Line: lost.Line, Column: lost.Column}
		}
		c.report(p.Severity, "%v: %v%s", at, p, caret(set, p))
	}
	c.unfit = c.unfit || c.site.Err() != nil
	return c, nil
}

// handledIn returns the unread policies that -handled names. This program checks nothing itself, so it must
// not pass on a name that could be that of any other guard.
func (l *loader) handledIn(set *manifests.Set) (policies []string) {
	for _, p := range set.Problems {
		kind, name := p.Source.Kind, p.Source.Name
		isNamed := func(given string) bool { return given == kind || given == name || given == kind+"/"+name }
		mayGuard := p.Code == manifests.CodeGuard || kind == "IngressRoute"
		if mayGuard && slices.ContainsFunc(l.handled, isNamed) {
			policies = append(policies, kind+"/"+name)
		}
	}
	return policies
}

// assumePort lets the Services that the file leaves out exist. A file often has only
// some of them.
func (l *loader) assumePort(s ingress.Service) int {
	if s.Port == 0 && l.upstream(s) != nil {
		return 80 // any number resolves the name, since -upstream has the real one
	}
	return s.Port
}

// enforcePolicies makes l enforce guards and limits. The one Guard serves all reloads.
func (l *loader) enforcePolicies() {
	transport := &http.Transport{DialContext: l.dialAuth, MaxIdleConnsPerHost: 256, IdleConnTimeout: time.Minute}
	l.guard = guard.New(&guard.Options{Transport: transport, Users: func(name string) []byte { return l.users[name] }})
}

// dialAuth connects to an authentication service. -upstream applies to one whose host
// is service.namespace.svc, with or without the cluster's domain.
func (l *loader) dialAuth(ctx context.Context, network, addr string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(addr)
	if labels := strings.Split(host, "."); len(labels) > 2 && labels[2] == "svc" {
		if list := l.upstream(ingress.Service{Name: labels[0], Namespace: labels[1]}); list != nil {
			addr = list[0]
		}
	}
	return new(net.Dialer).DialContext(ctx, network, addr)
}

func (c *config) report(severity ingress.Severity, format string, args ...any) {
	c.problems = append(c.problems, fmt.Sprintf(format, args...))
	c.faulty = c.faulty || severity == ingress.Error
}

// reportUnserved lists malformed objects, and what this program changes about Gateways.
func (c *config) reportUnserved(set *manifests.Set) {
	for _, p := range set.Problems {
		if p.Severity != ingress.Note {
			c.report(p.Severity, "%v", p)
		}
	}
	for i, g := range set.Gateways() {
		source := ingress.Source{Kind: "Gateway", Namespace: cmp.Or(g.Namespace, "default"), Name: g.Name}.Object()
		at := set.Locate(source, rewrite.Origin{})
		if i > 0 {
			c.report(ingress.Warning, "%v: warning: %v: all Gateways share one address, and the first matching route wins: run one process for each", at, source)
		}
		for _, l := range g.Listeners {
			if l.Port != 80 && l.Port != 443 {
				c.report(ingress.Warning, "%v: warning: %v: listener %q is not served: use port 80 for -listen or 443 for -listen-tls", at, source, l.Name)
			}
		}
	}
}

// caret draws where in an annotation a problem is, if that is known.
func caret(set *manifests.Set, p ingress.Problem) string {
	o := set.Find(ingress.ObjectRef{Kind: p.Source.Kind, Namespace: p.Source.Namespace, Name: p.Source.Name})
	e, ok := errors.AsType[*annotation.Error](p.Err)
	if o == nil || !ok || e.Offset < 0 {
		return ""
	}
	return strings.ReplaceAll(strings.TrimSuffix("\n"+e.Caret(o.Annotations[e.Key]), "\n"), "\n", "\n\t")
}

// upstream returns the addresses that -upstream gives a Service, if any.
func (l *loader) upstream(s ingress.Service) []string {
	if list := l.upstreams[s.Namespace+"/"+s.Name]; list != nil {
		return list
	}
	return l.upstreams[s.Name]
}

// endpoints returns the addresses of a backend. The Handler never forwards to an
// invalid one, so -upstream cannot open a path that a guard has closed.
func (l *loader) endpoints(b *ingress.Backend) []string {
	if list := l.upstream(b.Service); list != nil {
		return list
	}
	if len(b.Addresses) > 0 {
		return b.Addresses
	}
	return []string{b.Upstream}
}
