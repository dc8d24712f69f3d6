package nginx

// This file parses the replacement of a rewrite or a redirect.

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// maxText is the length limit of a target, and of any other value that is
// expanded for each path.
const maxText = 4096

// A fault is an error at an offset of a value.
type fault struct {
	code   ingress.Code
	offset int
	text   string
}

// A target is a URL or a path. In path and query, every "$" begins a capture
// from $1 to $9.
type target struct {
	text     string // as written
	absolute bool   // it has a scheme, which makes it a redirect
	scheme   string // "" keeps the request's
	host     string // "" keeps the request's
	noPort   bool   // the request's host loses its port
	path     string
	query    string // with its "?"
	dropArgs bool   // it ends in "?", which drops the request's query
	keepArgs bool   // it ends in $is_args$args, so even a return keeps the query
	whole    bool   // the request's path and query follow path
}

var (
	variable    = regexp.MustCompile(`^\$(\{\w*\}|\w*)`)
	requestURIs = []string{"$request_uri", "$uri$is_args$args", "$uri$is_args$query_string"}
)

func parseTarget(text string) (target, *fault) {
	t := target{text: text}
	if len(text) > maxText {
		return t, &fault{CodeValue, maxText, fmt.Sprintf("the value has %d bytes and the limit is %d", len(text), maxText)}
	}
	rest, f := t.cutAuthority()
	if f != nil {
		return t, f
	}
	at := len(text) - len(rest)
	rest, t.dropArgs = strings.CutSuffix(rest, "?")
	t.path, _, _ = strings.Cut(rest, "?")
	t.query = rest[len(t.path):]
	for _, uri := range requestURIs {
		t.path, t.whole = strings.CutSuffix(t.path, uri)
		if !t.whole {
			continue
		}
		if t.query != "" || strings.Contains(t.path, "$") {
			return t, &fault{CodeVariable, at + len(t.path), uri + " must come last, and only plain text may precede it"}
		}
		return t, nil
	}
	return t, onlyCaptures(rest, at)
}

// parseReturn is parseTarget for the URL of a return directive.
func parseReturn(text string) (target, *fault) {
	url, args, _ := strings.Cut(text, "$is_args")
	if args != "$args" && args != "$query_string" || strings.Contains(url, "?") || strings.HasSuffix(url, "$uri") {
		return parseTarget(text)
	}
	t, f := parseTarget(url)
	t.text, t.keepArgs = text, true
	return t, f
}

// cutAuthority reads the scheme and host of t, if any, and returns the rest.
func (t *target) cutAuthority() (rest string, f *fault) {
	scheme, rest, found := strings.Cut(t.text, "://")
	if !found || scheme != "http" && scheme != "https" && scheme != "$scheme" {
		return t.text, nil
	}
	t.absolute, t.scheme = true, strings.TrimPrefix(scheme, "$scheme")
	at := len(t.text) - len(rest)
	switch name := variable.FindString(rest); name {
	case "":
		t.host = rest[:strings.IndexAny(rest+"/", "/?#$")]
		if t.host == "" {
			return "", &fault{CodeValue, at, "the URL has no host: write https://host/path"}
		}
		return rest[len(t.host):], nil
	case "$host", "$http_host", "$server_name":
		t.noPort, rest = name != "$http_host", rest[len(name):]
		if rest != "" && !strings.ContainsAny(rest[:1], "/?$") {
			return "", &fault{CodeVariable, at + len(name), "only a path may follow " + name}
		}
		return rest, nil
	}
	return "", &fault{CodeVariable, at, "this variable is unsupported as a host: write $host or a host name"}
}

// onlyCaptures returns a fault for the first variable in text that is not a
// capture. The text begins at offset base of its value.
func onlyCaptures(text string, base int) *fault {
	for i := range len(text) {
		if text[i] == '$' && (i+1 == len(text) || text[i+1] < '1' || text[i+1] > '9') {
			return &fault{CodeVariable, base + i, fmt.Sprintf("the variable %.64q is unsupported here: use $1 to $9, or in a redirect "+
				"$scheme, $host, $http_host, $server_name, $request_uri or $uri$is_args$args", variable.FindString(text[i:]))}
		}
	}
	return nil
}

// capture returns the reference to group n. No target contains the result for a
// group outside of 1 to 9.
func capture(n int) string { return "$" + string(rune('0'+n)) }

// cutCapture splits a template around its first capture. Without one, group is 0.
func cutCapture(template string) (before string, group int, after string) {
	before, after, found := strings.Cut(template, "$")
	if !found {
		return before, 0, ""
	}
	return before, int(after[0] - '0'), after[1:]
}

func (t target) captures() bool { return t.lastGroup() > 0 }

// lastGroup returns the highest group that t refers to.
func (t target) lastGroup() (last int) {
	for group, rest := 0, t.path+t.query; rest != ""; last = max(last, group) {
		_, group, rest = cutCapture(rest)
	}
	return last
}

// upTo returns t without the captures above n, which nginx takes for empty.
// Where one stood between two slashes of the path, one slash remains.
func (t target) upTo(n int) target {
	keep := func(template, slash string) string {
		var b strings.Builder
		for template != "" {
			before, group, after := cutCapture(template)
			if strings.HasSuffix(b.String(), slash) {
				before = strings.TrimPrefix(before, slash)
			}
			b.WriteString(before)
			if 0 < group && group <= n {
				b.WriteString(capture(group))
			}
			template = after
		}
		return b.String()
	}
	t.path, t.query = keep(t.path, "/"), keep(t.query, "")
	return t
}

// template returns the path and query of t for rewrite.RewritePath.
func (t target) template() string {
	if t.dropArgs {
		return t.path + t.query + "?"
	}
	return t.path + t.query
}

// authority returns the actions that set the scheme and the host.
func (t target) authority() []rewrite.Action {
	var actions []rewrite.Action
	if t.scheme != "" {
		actions = append(actions, rewrite.SetScheme(t.scheme))
	}
	if t.host != "" {
		actions = append(actions, rewrite.SetHost(t.host))
	}
	if t.noPort {
		actions = append(actions, rewrite.SetPort(""))
	}
	return actions
}

// actions returns the actions that turn a URL into t. The captures are those of
// expr, which is "" if there are none.
func (t target) actions(expr string) []rewrite.Action {
	actions := t.authority()
	switch {
	case t.whole && t.path == "":
		return actions
	case t.whole:
		return append(actions, rewrite.AddPathPrefix(t.path))
	case t.query != "" || t.captures():
		return append(actions, rewrite.RewritePath(cmp.Or(expr, "^/"), t.template()))
	}
	actions = append(actions, rewrite.SetPath(withSlash(t.path)))
	if t.dropArgs {
		actions = append(actions, rewrite.DropQuery())
	}
	return actions
}

func withSlash(path string) string { return "/" + strings.TrimPrefix(path, "/") }

// redirect returns the redirect that a rewrite directive makes of t. Like the
// controller's, a redirect to a path has no port.
func (t target) redirect(status int, expr string, from rewrite.Origin) *ingress.Redirect {
	actions := t.actions(expr)
	if !t.absolute {
		actions = append(actions, rewrite.SetPort(""))
	}
	return &ingress.Redirect{Status: status, Rules: rules(from, actions...)}
}

// returned is redirect for a return directive, which drops the request's query.
func (t target) returned(status int, expr string, from rewrite.Origin) *ingress.Redirect {
	if t.absolute && !strings.Contains(t.text, "$") {
		return &ingress.Redirect{Status: status, Location: t.text}
	}
	t.dropArgs = !t.keepArgs
	return t.redirect(status, expr, from)
}

// rules returns actions as rules that run after the route is chosen.
func rules(from rewrite.Origin, actions ...rewrite.Action) []rewrite.Rule {
	var list []rewrite.Rule
	for _, a := range actions {
		list = append(list, rewrite.Rule{Hook: rewrite.AfterLocation, Action: a, Origin: from})
	}
	return list
}

// expandVariables replaces the variables that are constant for a path. It also
// returns the offset of the first other variable, or -1.
func expandVariables(text string, p *ingress.PathRule) (expanded string, unknown int) {
	var b strings.Builder
	unknown = -1
	for i := 0; i < len(text); i++ {
		if text[i] != '$' {
			b.WriteByte(text[i])
			continue
		}
		name := variable.FindString(text[i:])
		switch strings.Trim(name, "${}") {
		case "namespace":
			b.WriteString(p.Source.Namespace)
		case "ingress_name":
			b.WriteString(p.Source.Name)
		case "service_name":
			b.WriteString(p.Backend.Service.Name)
		case "proxy_host", "proxy_upstream_name":
			s := p.Backend.Service
			b.WriteString(s.Namespace + "-" + s.Name + "-" + cmp.Or(s.PortName, strconv.Itoa(s.Port)))
		case "service_port":
			fmt.Fprint(&b, p.Backend.Service.Port)
		default:
			b.WriteString("${" + strings.Trim(name, "${}") + "}")
			if unknown < 0 {
				unknown = i
			}
		}
		i += len(name) - 1
	}
	return b.String(), unknown
}

// isClientHost reports whether a value stands for the host that the client asked for.
var isClientHost = regexp.MustCompile(`^\$\{?(host|http_host|best_http_host|server_name)\}?(:\$(server_port|pass_port))?$`).MatchString
