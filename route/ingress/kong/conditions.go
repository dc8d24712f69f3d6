package kong

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func readMethods(r *reader, v dialect.Value) {
	for at, method := range v.Items(",") {
		if len(r.when.Methods) == maxItems {
			r.Warn(CodeValue, at, "only the first %d methods are served", maxItems)
			break
		}
		if strings.Trim(method, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz") != "" {
			r.Warn(CodeValue, at, "%.64q is not a method and is ignored", method)
			continue
		}
		r.when.Methods = append(r.when.Methods, strings.ToUpper(method))
	}
	if v.Text == "" {
		r.Warn(CodeValue, v.Origin(), "the list is empty, so every method is served: list the methods to allow, or remove the annotation to keep serving all")
	} else if len(r.when.Methods) == 0 {
		r.Fail(v.Class, CodeCondition, v.Origin(), "%.64q has no method: write one such as GET", v.Raw)
	}
}

// readHeader adds the condition that a header has one of several values. A value
// after "~*" is a case-insensitive expression. In Compat, all ignore case.
func readHeader(r *reader, v dialect.Value) {
	c := route.Condition{Name: strings.TrimPrefix(v.Name, "headers.")}
	var choices []string
	for at, item := range v.Items(cmp.Or(r.Get("headers-separator").Raw, ",")) {
		expression, isRegex := strings.CutPrefix(item, "~*")
		if !isRegex {
			c.Value, choices = item, append(choices, regexp.QuoteMeta(item))
			continue
		}
		if _, err := regex.Parse(expression); err != nil {
			r.Fail(v.Class, CodeCondition, dialect.Advance(at, len("~*")+err.Offset), "%v", err)
			return
		}
		if item != v.Text && strings.Count(expression, "{") != strings.Count(expression, "}") {
			r.Warn(CodeValue, at, "the separator splits the expression %.64q: set headers-separator to a character that it does not have", item)
		}
		choices = append(choices, "(?i:.*(?:"+expression+").*)")
	}
	if r.compat {
		c.Test, c.Value = route.Matches, "(?i)"+strings.Join(choices, "|")
	} else if len(choices) > 1 || c.Value == "" {
		c.Test, c.Value = route.Matches, strings.Join(choices, "|")
	}
	switch {
	case strings.EqualFold(c.Name, "Host"):
		r.Fail(v.Class, CodeCondition, v.Origin(), "Kong does not match Host as a header: use host-aliases or the host of a rule")
	case len(choices) == 0:
		r.Fail(v.Class, CodeCondition, v.Origin(), "the list is empty: write one or more values")
	case len(r.when.Headers) == maxItems:
		r.Fail(v.Class, CodeCondition, v.Origin(), "at most %d headers can be matched", maxItems)
	default:
		r.when.Headers = append(r.when.Headers, c)
	}
}

// readProtocols decides whether http is served, redirected, or the only scheme.
// Its row has a default, so that it also runs for force-ssl-redirect alone.
func readProtocols(r *reader, v dialect.Value) {
	if r.onService {
		return
	}
	force, status := r.Get(forceHTTPS), r.Get("https-redirect-status-code")
	var plain, secure, web bool
	for at, protocol := range v.Items(",") {
		switch protocol {
		case "http", "ws", "grpc":
			plain, web = true, web || protocol != "grpc"
		case "https", "wss", "grpcs":
			secure, web = true, web || protocol != "grpcs"
		default:
			r.Warn(CodeValue, at, "%.64q is not an HTTP protocol and is ignored: write http, https, grpc or grpcs", protocol)
		}
	}
	if (plain || secure) && !web {
		if r.strip.Bool() {
			r.Warn(CodeOverridden, r.strip.Origin(), "gRPC paths are never stripped: remove this annotation or change %s", v.Key)
		}
		r.strip = dialect.Value{Set: true}
	}
	forced, fallback := force.Text == "true", 426
	if forced {
		fallback = 302
	}
	switch {
	case secure && !plain:
		r.https = dialect.HTTPS{Status: cmp.Or(status.Int, fallback), Origin: v.Origin()}
	case forced && !plain:
		r.https = dialect.HTTPS{Status: cmp.Or(status.Int, fallback), Origin: force.Origin()}
	case forced:
		r.Warn(CodeOverridden, force.Origin(), "%s includes http, so http is served: list only https there, or remove this annotation to keep serving http", v.Key)
	}
	if plain && !secure {
		r.when.Scheme = "http"
	}
	if status.Raw != "" && r.https.Status == 0 && !r.Handles(v.Name) {
		r.Warn(CodeOverridden, status.Origin(), "this annotation has no effect because http is not redirected: set %s to https", v.Key)
	}
}
