package nginx

// This file reads the annotations that rewrite, redirect and add hosts.

import (
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func readTarget(o *object, v value) {
	if o.validatesValues && !o.accepts(v, pathWithCapture) {
		return
	}
	to, f := parseTarget(v.Text)
	if i := strings.IndexFunc(v.Text, dialect.IsControl); i >= 0 {
		f = &fault{CodeValue, i, "the value has a line break or another control character: remove it"}
	}
	if f != nil {
		// It stays set, because it still makes expressions of the closed paths.
		o.target = &setting{value: v}
		o.Fail(v.Class, f.code, v.At(f.offset), "%s", f.text)
		return
	}
	o.target = &setting{v, to}
	if !o.useRegex {
		o.quirk(&o.Report, ingress.Note, CodeImpliedRegex, v.Origin(), "rewrite-target turns use-regex on", "only a path of type ImplementationSpecific can be a regular expression")
	}
}

func readVhost(o *object, v value) {
	if !o.dropsIngress(v, v.Text, regexText) && o.accepts(v, regexText+" \t\r\n") && !isClientHost(v.Text) {
		o.vhost = &hostSetting{v.Text, v.At(0), CodeValue}
	}
}

// exactHost leaves out the variables that differ from the client's Host header in port or letter
// case, because an entry takes them all for that header.
func exactHost(v value, _ func(string) string) bool {
	return !isClientHost(v.Text) || v.Text == "$http_host" || v.Text == "$best_http_host"
}

func readForwardedPrefix(o *object, v value) {
	switch f := onlyCaptures(v.Text, 0); {
	case o.dropsIngress(v, v.Raw, pathWithCapture+" "), !o.accepts(v, pathWithCapture+" "):
	case len(v.Text) > maxText:
		o.Error(CodeValue, v.Origin(), "the value is longer than %d bytes, so the header is not set", maxText)
	case o.target == nil:
		o.Warn(CodeNoEffect, v.Origin(), "the header is set only together with rewrite-target: add that, or remove this annotation")
	case f != nil:
		o.Error(f.code, v.At(f.offset), "%s; the header is not set", f.text)
	default:
		o.forwardedPrefix = &v
	}
}

// readWWW reads from-to-www-redirect.
func readWWW(o *object, v value) { o.www = o.isWellTyped(v) && v.Bool() }

// isWellTyped is for the options of redirects. If one of those is not of its
// type, the controller drops the Ingress.
func (o *object) isWellTyped(v value) bool {
	if o.validatesValues && v.Raw != "" && !v.Set {
		o.reject(CodeValue, v.Origin(), "the controller rejects an Ingress with this value: correct it, or %v", ingress.Suggest(ingress.OptionStrict))
		return false
	}
	return true
}

// readRedirect reads temporal-redirect or permanent-redirect.
func readRedirect(o *object, v value) {
	temporal := v.Name == "temporal-redirect"
	if !temporal && o.Get("temporal-redirect").Set {
		o.Warn(CodeRedirectWins, v.Origin(), "temporal-redirect takes precedence: remove this annotation")
		return
	}
	if o.dropsIngress(v, v.Raw, urlText) {
		return
	}
	if u, err := url.Parse(v.Text); temporal && o.validatesValues && (err != nil || !strings.HasPrefix(u.Scheme, "http")) {
		o.Error(CodeValue, v.Origin(), "the controller accepts only an http or https URL, so this and from-to-www-redirect are ignored: write a URL, or use permanent-redirect")
		o.www = false
		return
	}
	to, f := parseReturn(lowerScheme(v.Text))
	if strings.HasPrefix(v.Text, "//") && !o.relative {
		f = &fault{CodeValue, 0, "a value that begins with two slashes is neither a URL nor a path: write https://host, or one slash"}
	}
	// The Service was never meant to get these requests, hence class.Answer.
	if f != nil {
		o.Fail(class.Answer, f.code, v.At(f.offset), "%s", f.text)
		return
	}
	if o.relative && !to.absolute && to.captures() {
		o.Warn(CodeNoEffect, o.Get("relative-redirects").Origin(), "a redirect with captures is always sent as an absolute URL")
	}
	o.redirect = &setting{v, to}
	if err := judge.Redirect(o.redirectTo(to.upTo(0), ""), o.cluster); err != nil {
		o.Fail(class.Answer, CodeValue, v.Origin(), "the redirect is invalid: %v", judge.Reason(err))
	}
}

// readStatus reads the status code of whichever of the two redirects applies.
func readStatus(o *object, v value) {
	temporal := v.Name == "temporal-redirect-code"
	if temporal != o.Get("temporal-redirect").Set {
		return
	}
	usual, last := 301, 308
	if temporal {
		usual, last = 302, o.lastTemporalStatus
	}
	o.status = v.Int
	if o.isWellTyped(v) && (v.Int < 300 || v.Int > last) {
		o.Warn(CodeStatus, v.Origin(), "%d is not between 300 and %d, so %d is used", v.Int, last, usual)
		o.status = usual
	}
}

// redirectTo returns o's redirect for a path, given the target without the
// groups that expr lacks.
func (o *object) redirectTo(to target, expr string) *ingress.Redirect {
	if text := o.redirect.Text; !strings.Contains(text, "$") && (o.relative || !strings.HasPrefix(text, "/")) {
		return &ingress.Redirect{Status: o.status, Location: text}
	}
	return to.returned(o.status, expr, o.redirect.Origin())
}

// lowerScheme returns text with a leading http:// or https:// in lower case.
func lowerScheme(text string) string {
	if scheme, _, ok := strings.Cut(text, "://"); ok && (strings.EqualFold(scheme, "http") || strings.EqualFold(scheme, "https")) {
		return strings.ToLower(scheme) + text[len(scheme):]
	}
	return text
}

func readAppRoot(o *object, v value) {
	if !o.accepts(v, pathWithCapture) {
		return
	}
	to, f := parseReturn(v.Text)
	if f == nil && (v.Text[0] != '/' || to.captures() || to.whole) {
		f = &fault{CodeValue, 0, "the value is not a plain absolute path: write one such as /app"}
	}
	if f != nil {
		o.Error(f.code, v.At(f.offset), "%s; / is not redirected", f.text)
		return
	}
	to.dropArgs = !to.keepArgs
	redirect := &ingress.Redirect{Status: 302, Rules: rules(v.Origin(), to.actions("")...)}
	if err := judge.Redirect(redirect, o.cluster); err != nil {
		o.Error(CodeValue, v.Origin(), "%v; / is not redirected", judge.Reason(err))
		return
	}
	o.appRoot = redirect
}

// maxAliases limits the factor by which an Ingress multiplies its entries.
const maxAliases = 100

func readAliases(o *object, v value) {
	count := 0
	for at, alias := range v.Items(",") {
		count++
		if count > maxAliases {
			o.Error(CodeValue, at, "an Ingress may have %d aliases, so this one and the rest are ignored", maxAliases)
			break
		}
		name, wildcard := strings.CutPrefix(alias, "*.")
		switch host, err := hostname.ParseName(name); {
		case o.validatesValues && regexText.outside(alias) >= 0:
			o.reject(CodeValue, at, "the controller rejects an Ingress with the alias %.64q: correct it, or %v", alias, ingress.Suggest(ingress.OptionStrict))
			return
		case alias[0] == '~':
			o.Error(CodeValue, at, "a regular expression is unsupported as an alias, so %.64q is ignored: list the names", alias).Nature = ingress.Unsupported
		case err != nil:
			o.Error(CodeValue, at, "%.64q is not a valid host, so it is ignored: %v", alias, err)
		case wildcard:
			o.Warn(CodeAliasDepth, at, "%.64q matches one label here and any number in nginx", alias)
			o.aliases = append(o.aliases, "*."+host)
		default:
			o.aliases = append(o.aliases, host)
		}
	}
	slices.Sort(o.aliases)
	o.aliases = slices.Compact(o.aliases)
}
