package main

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// Reading the file, and compiling its routes.

// A service is one route of the file, and what is compiled from it.
type service struct {
	route.Pattern `yaml:",inline"`
	When          route.Conditions
	Rules         []rewrite.Rule
	User          *user
	Backends      []backend

	program *rewrite.Program
	picker  *split.Picker
	pool    *splithttp.Pool // which has the state of the servers, and outlives a reload
	handler http.Handler    // the pool with the backends of this file
}

func (s *service) rules() *rewrite.Program { return s.program }

func (s *service) pattern() route.Pattern { return s.Pattern }

// A backend is one version of a service. Without Servers, its Name is its only server.
type backend struct {
	split.Backend `yaml:",inline"`
	Servers       []string // each is a host:port

	proxies map[string]*httputil.ReverseProxy // for each server that is an address
}

func (b *backend) servers() []string {
	if b.Servers == nil {
		return []string{b.Name}
	}
	return b.Servers
}

// repeats reports whether b is a copy of other, as when a canary has kept the address of the stable version.
func (b *backend) repeats(other backend) bool {
	sorted := func(servers []string) []string { return slices.Sorted(slices.Values(servers)) }
	return !b.Invalid && !other.Invalid && b.Name == other.Name && slices.Equal(sorted(b.servers()), sorted(other.servers()))
}

// A user says where a request has the ID that keeps it on one backend.
type user struct{ Cookie, Header string }

// idOf returns "" if r has no ID, or if u is nil.
func (u *user) idOf(r *http.Request) string {
	if u == nil {
		return ""
	}
	if u.Header != "" {
		id, _ := rewritehttp.Of(r).Header(u.Header)
		return id
	}
	cookie, err := r.Cookie(u.Cookie)
	if err != nil {
		return ""
	}
	return cookie.Value
}

func (u *user) check() error {
	if u == nil {
		return nil
	}
	isName := (&http.Cookie{Name: u.Cookie + u.Header}).Valid() == nil // headers allow the same characters
	if !isName || u.Cookie != "" && u.Header != "" {
		return errors.New("give user the name of either a cookie or a header, as in {cookie: session}")
	}
	return nil
}

// load replaces the table, unless the file has an error. Programs, tables and pickers are safe for
// concurrent use, but cannot be changed, so it builds new ones and stores one pointer.
func load(name string) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	services, err := decode(text)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	var routes []route.Route[*service]
	for i := range services {
		s := &services[i]
		err := s.compile(func(warning any) { log.Printf("%s: %v: %v", name, s.Pattern, warning) })
		if err != nil {
			return fmt.Errorf("%s: %v: %w", name, s.Pattern, err)
		}
		routes = append(routes, route.Route[*service]{Pattern: s.Pattern, When: s.When, Value: s})
	}
	t, err := route.NewTable(routes, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, warning := range t.Lint() {
		log.Printf("%s: %v", name, warning)
	}
	for _, duplicate := range t.Conflicts() {
		log.Printf("%s: %v", name, duplicate)
	}
	setPools(t, table.Load())
	checkHealth(t)
	table.Store(t)
	return nil
}

func decode(text []byte) (services []service, err error) {
	err = rewriteyaml.Unmarshal(text, &services)
	return services, err
}

// setPools lets each route continue the pool and the picker of the old one with the same pattern and conditions.
// Otherwise a reload would give a frozen server its share back, and a small canary might never have its turn.
func setPools(routes, old *route.Table[*service]) {
	type identity struct {
		pattern route.Pattern
		when    string
	}
	earlier := make(map[identity]*service)
	for pattern, s := range old.All() {
		earlier[identity{pattern, s.When.Key()}] = s
	}
	for pattern, s := range routes.All() {
		if same, ok := earlier[identity{pattern, s.When.Key()}]; ok {
			s.pool, s.picker = same.pool, same.picker
		}
		var versions []map[string]*httputil.ReverseProxy
		for _, b := range s.Backends {
			versions = append(versions, b.proxies)
		}
		hasAddress := func(i int) bool { return len(versions[i]) > 0 }
		s.picker, _ = s.picker.With(split.Renormalize(s.weights(), hasAddress)) // compile has checked the weights
		s.handler = s.pool.Set(s.picker, s.User.idOf, versions...)
	}
}

// compile fills in the program, the picker and the proxies of s.
func (s *service) compile(warn func(any)) error {
	program, ruleErr := rewrite.Compile(s.Rules, nil)
	picker, weightErr := split.New(s.weights(), nil)
	err := errors.Join(ruleErr, weightErr, s.User.check())
	if err != nil {
		return err
	}
	if len(s.Backends) > 0 && picker.Cycle() == 0 {
		return errors.New("give a backend a weight of 1 or more")
	}
	for _, warning := range program.Lint() {
		warn(warning)
	}
	s.program = program
	s.picker = picker
	s.pool = new(splithttp.Pool)
	for i := range s.Backends {
		b := &s.Backends[i]
		err := b.compile()
		if err != nil {
			return fmt.Errorf("backend %d: %w", i, err)
		}
		if twin := slices.IndexFunc(s.Backends[:i], b.repeats); twin >= 0 {
			return fmt.Errorf("backend %d has the name and the servers of backend %d: give it its own, or add up the weights", i, twin)
		}
		if len(b.proxies) == 0 && !b.Invalid {
			warn(fmt.Sprintf("backend %d counts as down, because it has no servers and its name is no address: %s", i, writeAnAddress))
		}
	}
	return nil
}

const writeAnAddress = "write a host and a port, such as 127.0.0.1:9001"

func (s *service) weights() (weights []split.Backend) {
	for _, b := range s.Backends {
		weights = append(weights, b.Backend)
	}
	return weights
}

// compile makes the proxies of b. Its errors show no server, since one that is no address may hold a password.
func (b *backend) compile() error {
	if len(b.servers()) == 0 {
		return errors.New("servers is empty: list a server, or give the backend the weight 0 and leave the key out")
	}
	b.proxies = make(map[string]*httputil.ReverseProxy)
	for i, server := range b.servers() {
		switch {
		case b.proxies[server] != nil:
			return fmt.Errorf("server %d is listed twice: delete it", i)
		case isAddress(server) && !hasValidPort(targetOf(server)):
			return fmt.Errorf("server %d has a port that cannot exist: write one from 1 to 65535", i)
		case isAddress(server):
			b.proxies[server] = rewritehttp.NewProxy(targetOf(server))
			b.proxies[server].Transport = checkSharer{}
		case b.Servers != nil:
			return fmt.Errorf("server %d is no address: %s", i, writeAnAddress)
		}
	}
	return nil
}

// targetOf returns the URL of a server, or nil if its name is no address. NewProxy would panic on that.
func targetOf(name string) *url.URL {
	if strings.HasPrefix(name, ":") {
		name = "localhost" + name
	}
	target := &url.URL{Scheme: "http", Host: name}
	if target.Hostname() == "" || strings.ContainsAny(name, "/@?# ") {
		return nil
	}
	return target
}

// isAddress reports whether a name is a host with an optional port, which has to be a number.
func isAddress(name string) bool {
	target := targetOf(name)
	if target == nil {
		return false
	}
	_, err := url.Parse(target.String())
	return err == nil
}

// hasValidPort also holds without a port, which means 80.
func hasValidPort(target *url.URL) bool {
	port, err := strconv.ParseUint(cmp.Or(target.Port(), "80"), 10, 16)
	return err == nil && port > 0 && !strings.HasSuffix(target.Host, ":")
}
