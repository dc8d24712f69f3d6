package overlap

import (
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
)

// DroppedPatterns returns a valid pattern that covers a path of an object that is not served, whether or not
// its controller would take it for a regular expression. If the path is an expression that matches only
// some of those paths, such as /jobs/[^/]+/cancel, it follows as a Regex. Otherwise an open
// /jobs/[0-9]+ would pass for an exception to the guard, because it is more specific than /jobs/.
func DroppedPatterns(host, path string, exact bool) []route.Pattern {
	path = "/" + strings.TrimLeft(strings.TrimPrefix(path, "/~"), "^/")
	covering := coveringPattern(route.Pattern{Host: host, Path: path}, exact)
	if covering.Type != route.TextPrefix {
		return []route.Pattern{covering}
	}
	table, err := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: path, Type: route.Regex}}}, sizes.ForRoutes(nil))
	_, matchesAllBelow := table.Lookup("", strings.TrimSuffix(covering.Path, "/")+"/~")
	if err != nil || matchesAllBelow {
		return []route.Pattern{covering}
	}
	return []route.Pattern{covering, {Host: host, Path: path, Type: route.Regex}}
}

func coveringPattern(p route.Pattern, exact bool) route.Pattern {
	if exact {
		p.Type = route.Exact
	}
	if strings.ContainsAny(p.Path, `()[]{}*+?|\$`) {
		p.Path, p.Type = regex.Beginning(p.Path), route.TextPrefix
	}
	if route.Validate(route.Pattern{Path: p.Path, Type: p.Type}, route.Conditions{}, sizes.ForRoutes(nil)) != nil {
		p.Path, p.Type = "/", route.Prefix
	}
	return p
}
