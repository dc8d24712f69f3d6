package route

// The regular expression to write for a path that is beyond the syntax of templates.

import (
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// parameter matches {name}, {name...} and {name:expression}, whose expression may have a count such as {4}.
var parameter = regexp.MustCompile(`\{([A-Za-z_](?:[\w-]*\w)?)(\.\.\.|:(?:[^{}]|\{[0-9,]+\})+)?\}`)

const anyValue = "[^/]+"

// expressionFor returns a valid Regex path for what a template such as /{id:[0-9]+} seems to mean,
// with a named group for each parameter. It returns "" if the template has further mistakes.
func expressionFor(template string) string {
	if !parameter.MatchString(template) {
		return ""
	}
	end := "$"
	if strings.HasSuffix(template, "/") {
		end = "" // a final slash matches all that follows it
	}
	template = strings.TrimSuffix(template, "{$}")
	if checkPath(parameter.ReplaceAllLiteralString(template, "x"), Exact) != nil {
		return ""
	}
	var expr strings.Builder
	seen := map[string]bool{}
	for template != "" {
		literal, name, body, after := cutParameter(template)
		touches := literal == "" && body == anyValue && strings.HasSuffix(expr.String(), anyValue+")")
		if strings.ContainsAny(literal, "{}") || seen[name] || touches {
			return ""
		}
		escaped := escape.AppendNormal(nil, string(escape.AppendPath(nil, literal)), true)
		expr.WriteString(regexp.QuoteMeta(string(escaped)))
		if name != "" {
			expr.WriteString("(?P<" + name + ">" + body + ")")
		}
		template, seen[name] = after, true
	}
	p := Pattern{Path: expr.String() + end, Type: Regex}
	isPrintable := !strings.ContainsFunc(p.Path, func(r rune) bool { return r <= ' ' || r > '~' })
	if !isPrintable || Validate(p, Conditions{}, nil) != nil {
		return ""
	}
	return p.Path
}

// cutParameter splits a template at its first parameter, for whose text body is the expression.
func cutParameter(template string) (before, name, body, after string) {
	at := parameter.FindStringSubmatchIndex(template)
	if at == nil {
		return template, "", "", ""
	}
	name, suffix := template[at[2]:at[3]], template[at[3]:at[1]-len("}")]
	body = strings.TrimPrefix(strings.TrimPrefix(suffix, ":"), "^") // chi allows anchors, which mean the segment
	body = strings.TrimSuffix(body, "$")
	switch suffix {
	case "":
		body = anyValue
	case "...":
		body = ".*"
	}
	return template[:at[0]], strings.ReplaceAll(name, "-", "_"), body, template[at[1]:]
}
