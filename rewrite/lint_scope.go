package rewrite

// Rules that work, but match more or less than their authors are likely to think. Package site and
// the tool make notes of them.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
)

// scope describes the sources of the RewriteURL rules of p, which may be nil.
func (p *Program) scope() (scope inspect.Scope) {
	if p == nil {
		return scope
	}
	seen := map[string]bool{}
	for i := range p.hooks {
		for j := range p.hooks[i].steps {
			s := &p.hooks[i].steps[j]
			if s.sub == nil || s.sub.url == nil {
				continue
			}
			if s.ignoresPath() {
				scope.AnyPath = append(scope.AnyPath, s.sourceError("matches that query on every path: write /{$} in place of / for the root alone"))
			}
			if host := s.sub.url.hostOutline(); strings.Contains(host, "*") && !seen[host] {
				seen[host] = true
				skips := s.sourceError("skips the deeper names that the route's wildcard matches, because a parameter is one label: " +
					"add a rule for them, or a last rule that takes what is left")
				scope.Hosts = append(scope.Hosts, inspect.HostScope{Labels: strings.Split(host, "."), Skips: skips})
			}
		}
	}
	return scope
}

// sourceError returns an error about the first template of s.
func (s *step) sourceError(problem string) *RuleError {
	e := s.ruleError(fmt.Errorf("%s %s", quote(s.action.args[0]), problem))
	e.Param = s.action.op.param(0)
	return e
}

// ignoresPath reports whether s, a RewriteURL, asks for a query, matches every path through a
// bare "/", and discards that path.
func (s *step) ignoresPath() bool {
	_, rest, _ := cutHost(s.action.args[0]) // Compile has accepted it
	return strings.HasPrefix(rest, "/?") && !s.sub.template.path.has(int(s.sub.from.rest))
}

// hostOutline returns the host of the source with "*" for each parameter.
func (u *urlPattern) hostOutline() string {
	var host strings.Builder
	for _, part := range u.host {
		if part.Group > 0 {
			host.WriteByte('*')
		}
		host.WriteString(part.Text)
	}
	return host.String()
}
