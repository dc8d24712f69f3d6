package nginxorg

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// maxHeaders limits the header operations of a block, since every path repeats them.
const maxHeaders = 100

var clientHost = regexp.MustCompile(`^\$(host|http_host|server_name)(:\$server_port)?$`)

// directive adds d to b if it changes a header, and otherwise applies its class.
func (o *object) directive(b *block, at rewrite.Origin, d snippet.Directive) {
	report, c := dialect.Report{Out: o.Out, Source: o.Source}, snippet.NginxClass(d)
	args := append(d.Args, "", "")
	name, text, sets := args[0], args[1], d.Name == "proxy_set_header"
	switch {
	case c == class.Harmless:
		report.Note(CodeIgnored, at, "%s is left to the proxy", d.Name)
	case sets && c == class.Rewrite && clientHost.MatchString(text):
	case c != class.Header, strings.Contains(text, "$"), !sets && d.Name != "add_header" && d.Name != "proxy_hide_header":
		p := report.Fail(c, CodeUnsupported, at, "%s is unsupported (%s): %v", d, c.Effect(), dialect.Handle(""))
		isInEffect := sets && c == class.Header && b != &o.server
		if isInEffect && len(b.request) < maxHeaders {
			b.request = append(b.request, dialect.Replacement{Name: name, Value: text}.Withhold(p)...)
		}
	case !token.Is(name) || strings.ContainsFunc(text, dialect.IsControl):
		report.Fail(c, CodeValue, at, "%s has an invalid character: remove it", d)
	case len(b.request)+len(b.added)+len(b.hidden) >= maxHeaders:
		report.Fail(c, CodeValue, at, "%s exceeds the limit of %d headers: remove some", d, maxHeaders)
	case sets && b == &o.server:
		report.Warn(CodeIgnored, at, "%s has no effect, because the locations do not inherit it: move it to location-snippets", d).Nature = ingress.NoEffect
	case sets && text == "":
		b.request = append(b.request, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
	case sets:
		b.request = append(b.request, ingress.HeaderOp{Name: name, Value: text})
	case d.Name == "proxy_hide_header":
		b.hidden = append(b.hidden, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
	case text != "":
		b.added = append(b.added, ingress.HeaderOp{Op: ingress.AddHeader, Name: name, Value: text})
	}
	b.outcome = max(b.outcome, report.Outcome)
}

func readSnippets(o *object, v value) {
	b := &o.server
	if v.Name == "location-snippets" {
		b = &o.location
	}
	list, bad := snippet.Nginx(v.Text)
	for _, d := range list {
		o.directive(b, v.At(d.Offset), d)
	}
	if bad >= 0 {
		o.Fail(v.Class, CodeValue, v.At(bad), "the snippet is malformed here: check its semicolons, quotes and braces")
	}
}

func readSetHeaders(o *object, v value) {
	b := &o.request
	b.request = slices.Clone(b.request) // it may be the master's
	for at, item := range v.Items(",") {
		name, text, hasValue := strings.Cut(item, ":")
		name = strings.TrimSpace(name)
		b.request = slices.DeleteFunc(b.request, func(op ingress.HeaderOp) bool { return strings.EqualFold(op.Name, name) })
		if hasValue {
			o.directive(b, at, snippet.Directive{Name: "proxy_set_header", Args: []string{name, strings.TrimSpace(text)}})
		}
	}
}

func readAddHeader(o *object, v value) {
	b := &o.server
	if o.role == "minion" {
		b = &o.added
	} else if strings.HasPrefix(v.Key, dialect.ConfigPrefix) {
		b = &o.global
	}
	for at, item := range v.Items(",") {
		name, text, _ := strings.Cut(item, ":")
		if text, flag, _ := strings.Cut(text, ":"); flag == "" || strings.EqualFold(strings.TrimSpace(flag), "always") {
			o.directive(b, at, snippet.Directive{Name: "add_header", Args: []string{strings.TrimSpace(name), strings.TrimSpace(text)}})
		} else {
			o.Fail(v.Class, CodeValue, at, `only "always" may follow the second colon of %.64q: use a snippet`, item)
		}
	}
}

func readHideHeaders(o *object, v value) {
	for at, name := range v.Items(",") {
		o.directive(&o.server, at, snippet.Directive{Name: "proxy_hide_header", Args: []string{name}})
	}
}

func readHSTS(o *object, v value) {
	if !v.Bool() {
		return
	}
	o.hsts, o.behindProxy = "max-age="+o.Get("hsts-max-age").Text, o.Get("hsts-behind-proxy").Bool()
	if o.Get("hsts-include-subdomains").Bool() {
		o.hsts += "; includeSubDomains"
	}
	o.hsts += "; preload"
}

func readProxyRedirect(o *object, from value) {
	back := []rewrite.Mapping{{Kind: rewrite.MapLocation, From: from.Text, To: o.Get("proxy-redirect-to").Text}}
	o.verbatim.Location = from.Text == "off"
	if from.Text == "off" || from.Text == "default" {
		o.back = nil
	} else if from.Text[0] != '~' && strings.Contains(from.Text+back[0].To, "$") {
		o.Decline(from.Class, CodeUnsupported, from.Origin(), "variables are unsupported in this mapping: write a URL or a path")
	} else if err := rewrite.ValidateMappings(back, judge.Options(o.cluster)); err != nil {
		o.Fail(from.Class, CodeValue, from.Origin(), "this and proxy-redirect-to are not a valid mapping: %v", err)
	} else {
		o.back = back
	}
}

const hstsHeader = "Strict-Transport-Security"

// responseHeaders returns the operations for o's paths on a host, and whether https
// responses also get HSTS. Of each directive, nginx applies only the innermost block's.
func (o *object) responseHeaders(host string) (ops []ingress.HeaderOp, hsts bool) {
	m := o.master
	hidden, added := m.server.hidden, m.server.added
	hsts = m.hsts != "" && (m.behindProxy || m.hasTLS(host))
	if hsts {
		hidden = append(slices.Clip(hidden), ingress.HeaderOp{Op: ingress.RemoveHeader, Name: hstsHeader})
	} else if added == nil {
		added = m.global.added
	}
	if o.location.hidden != nil {
		hidden = o.location.hidden
	}
	if own := slices.Concat(o.location.added, o.added.added); own != nil {
		added, hsts = own, false
	}
	return slices.Concat(hidden, added), hsts
}

func readForwarded(o *object, v value) {
	o.forwardedRedirect = v
	if v.Bool() {
		o.server.request = []ingress.HeaderOp{{Name: "X-Forwarded-Proto", Value: "https"}}
	}
}
