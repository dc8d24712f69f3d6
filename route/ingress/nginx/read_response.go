package nginx

// This file reads the annotations that change responses.

import (
	"errors"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func readProxyRedirect(o *object, from value) {
	switch to := o.Get("proxy-redirect-to"); {
	case !o.accepts(from, urlText+" "), !o.accepts(to, urlText+" "):
	case from.Set && (from.Text == "off" || from.Text == "default"), to.Text == "off":
	case from.Set != to.Set:
		o.Error(CodeValue, from.Origin(), "proxy-redirect-from and proxy-redirect-to work only together, so Location is not mapped: set both")
	case from.Set:
		o.addMapping(rewrite.Mapping{Kind: rewrite.MapLocation, From: from.Text, To: to.Text}, from.At(0), to.At(0))
	}
}

// readVerbatim decides which parts of a response get no mapping that is derived from the
// rewrite. The controller derives none, not even for "default".
func (o *object) readVerbatim() {
	off := func(name string) bool { v := o.Get(name); return o.forwardingDefaults || v.Set && v.Text == "off" }
	v := &o.verbatim // a snippet may have set parts
	v.Location = v.Location || off("proxy-redirect-from") || off("proxy-redirect-to")
	v.CookiePath, v.CookieDomain = v.CookiePath || off("proxy-cookie-path"), v.CookieDomain || off("proxy-cookie-domain")
	if o.forwardingDefaults {
		o.byDefault(ingress.SettingVerbatim)
	}
}

// turnOff applies a directive such as "proxy_redirect off", and reports whether it is one.
func (o *object) turnOff(directive string) bool {
	switch directive {
	case "proxy_redirect":
		o.verbatim.Location = true
	case "proxy_cookie_path":
		o.verbatim.CookiePath = true
	case "proxy_cookie_domain":
		o.verbatim.CookieDomain = true
	default:
		return false
	}
	return true
}

// readCookie returns the function for proxy-cookie-path or proxy-cookie-domain.
func readCookie(kind rewrite.MappingKind, set charset) func(*object, value) {
	return func(o *object, v value) {
		switch words := strings.Fields(v.Text); {
		case v.Text == "off", o.validatesValues && !o.accepts(v, set+" "):
		case len(words) != 2:
			o.Error(CodeValue, v.Origin(), "%.64q is not two words, so cookies are not mapped: write the old text and its replacement", v.Text)
		default:
			o.addMapping(rewrite.Mapping{Kind: kind, From: words[0], To: words[1]}, v.At(0), v.At(len(v.Text)-len(words[1])))
		}
	}
}

// addMapping adds m if it is valid. Its two texts were written at from and to.
func (o *object) addMapping(m rewrite.Mapping, from, to rewrite.Origin) {
	reject := func(code ingress.Code, at rewrite.Origin, offset int, why error) {
		o.Error(code, dialect.Advance(at, max(offset, 0)), "%v; the mapping is ignored", why)
	}
	unsupported := strings.IndexByte(m.To, '$')
	if expr, ok := strings.CutPrefix(m.From, "~"); ok {
		expr = strings.TrimPrefix(expr, "*")
		if _, err := regex.ParsePCRE(expr); err != nil {
			reject(CodeRegex, from, len(m.From)-len(expr)+err.Offset, err.WithoutAdvice())
			return
		}
		unsupported = -1
	}
	if f := onlyCaptures(m.To, 0); f != nil {
		unsupported = f.offset
	}
	if unsupported >= 0 {
		reject(CodeVariable, to, unsupported, errors.New("the only variables supported here are the captures of a regular expression"))
		return
	}
	err := rewrite.ValidateMappings([]rewrite.Mapping{m}, judge.Options(o.cluster))
	faults, _ := errors.AsType[rewrite.MappingErrors](err)
	for _, f := range faults {
		if f.Param == "to" {
			reject(CodeValue, to, f.Offset, f.Err)
		} else {
			reject(CodeValue, from, f.Offset, f.Err)
		}
	}
	if err == nil {
		o.back = append(o.back, m)
	}
}

const (
	defaultMethods = "GET, PUT, POST, DELETE, PATCH, OPTIONS"
	defaultHeaders = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization"
)

// isOriginList reports whether a value without spaces passes the controller's validation.
var isOriginList = regexp.MustCompile(`^(?:[a-z]+://|\*\.|:\d+|[-.,A-Za-z0-9])*$`).MatchString

func readCORS(o *object, enable value) {
	if !enable.Bool() {
		return
	}
	c := o.NewCORS(o.Get)
	c.SingleLabel, c.ForwardDenied, c.BeforeRedirect = true, true, o.preflightFirst
	origins, first := o.Get("cors-allow-origin"), len(o.Out.Problems)
	o.Allow(c, dialect.AllowOrigin, origins, ",")
	if len(c.AllowOrigins) > 0 {
		o.CORS, o.cors = c, c.Fallback()
	}
	if skipped := o.Out.Problems[first:]; len(skipped) > 0 && !isOriginList(strings.ReplaceAll(origins.Text, " ", "")) {
		skipped[0].Detail += "; the controller discards the whole list and admits every origin"
	}
	if o.redirect != nil && !o.preflightFirst {
		o.Warn(CodeCorsPreflight, enable.Origin(), "the controller answers preflights before it redirects, but Strict mode redirects them: have clients call the new URL, or %v", ingress.Suggest(ingress.OptionCompat)).Nature = ingress.Unsupported
	}
}
