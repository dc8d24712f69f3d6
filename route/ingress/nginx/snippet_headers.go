package nginx

// This file translates the directives of a snippet that change headers.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// headers translates d, which is well-formed, and reports whether it is a
// supported header directive.
func (r *snippetReader) headers(d snippet.Directive) bool {
	switch d.Name {
	case "add_header":
		if d.Args[1] != "" {
			r.adds = true
			r.header(d, &r.response, ingress.AddHeader, d.Args[0], d.Args[1])
		}
	case "proxy_hide_header":
		r.header(d, &r.hidden, ingress.RemoveHeader, d.Args[0], "")
	case "proxy_set_header":
		r.proxySetHeader(d, d.Args[0], d.Args[1])
	case "more_set_headers", "more_clear_headers":
		return r.moreHeaders(d, &r.response)
	case "more_set_input_headers", "more_clear_input_headers":
		return snippet.NginxClass(d) == class.Header && r.moreHeaders(d, &r.request)
	default:
		return false
	}
	return true
}

func (r *snippetReader) proxySetHeader(d snippet.Directive, name, text string) {
	_, unknown := expandVariables(text, &ingress.PathRule{})
	switch isHost := strings.EqualFold(name, "Host"); {
	case isHost && isClientHost(text):
	case isHost && unknown >= 0:
		r.decline(class.Rewrite, CodeSnippet, "%s is unsupported: write a host, which may have the variables of upstream-vhost", d)
	case r.server:
		r.o.Warn(CodeNoEffect, r.at, "%s has no effect, because nginx does not inherit it into the controller's locations: move it to configuration-snippet", d)
	case isHost:
		r.host = &hostSetting{text, r.at, CodeSnippet}
	default:
		r.header(d, &r.request, ingress.SetHeader, name, text)
	}
}

// moreHeaders translates a directive of the headers-more module, unless it has
// options or wildcards.
func (r *snippetReader) moreHeaders(d snippet.Directive, list *[]ingress.HeaderOp) bool {
	if slices.ContainsFunc(d.Args, func(arg string) bool {
		name, _, _ := strings.Cut(arg, ":")
		return strings.HasPrefix(name, "-") || strings.HasSuffix(name, "*")
	}) {
		return false
	}
	for _, arg := range d.Args {
		name, text, _ := strings.Cut(arg, ":")
		if strings.HasPrefix(d.Name, "more_clear") {
			text = ""
		}
		r.header(d, list, ingress.SetHeader, strings.TrimSpace(name), strings.TrimSpace(text))
	}
	return true
}

// maxTemplates keeps the two snippets of a path within the limit of an entry.
const maxTemplates = 32

// header adds an operation to list. An empty value removes the header.
func (r *snippetReader) header(d snippet.Directive, list *[]ingress.HeaderOp, op ingress.HeaderAction, name, text string) {
	size := 0
	if strings.Contains(text, "$") {
		size = len(text)
	}
	var err error
	if template, variable := expandVariables(text, &ingress.PathRule{}); variable >= 0 {
		err = ingress.HeaderTemplate{Name: name, Value: template}.Validate()
		size = max(size, maxText/maxTemplates)
	}
	switch {
	case err != nil:
		r.fail(class.Header, CodeVariable, "%s: %v", d, err)
		r.withhold(list, op, name, text)
	case !token.Is(name) || strings.ContainsFunc(text, dialect.IsControl):
		r.o.Error(CodeValue, r.at, "%s: the name or the value has an invalid character, so the header is not set", d)
		r.withhold(list, op, name, text)
	case r.expanded+size > maxText:
		r.o.Error(CodeValue, r.at, "%s: values with variables may have %d bytes in all, and %d may depend on the request, so the header is not set", d, maxText, maxTemplates)
		r.withhold(list, op, name, text)
	case text == "":
		*list = append(*list, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
	default:
		r.expanded += size
		*list = append(*list, ingress.HeaderOp{Op: op, Name: name, Value: text})
	}
}

// withhold removes the client's value of a header that cannot be set, unless the authentication service
// supplies that header, in which case the client's never passes.
func (r *snippetReader) withhold(list *[]ingress.HeaderOp, op ingress.HeaderAction, name, text string) {
	if list == &r.request && op == ingress.SetHeader && !r.o.getsFromAuthentication(name) {
		*list = append(*list, dialect.Withheld(name, text)...)
	}
}

// getsFromAuthentication reports whether a header is among the response headers of the auth-url that applies to o.
func (o *object) getsFromAuthentication(header string) bool {
	names := o.Get("auth-response-headers").Text
	if !o.Get("auth-url").Set {
		names = ""
		if o.settings["global-auth-url"] != "" && o.Get("enable-global-auth").Text != "false" {
			names = o.settings["global-auth-response-headers"]
		}
	}
	isHeader := func(name string) bool { return strings.EqualFold(strings.TrimSpace(name), header) }
	return slices.ContainsFunc(strings.Split(names, ","), isHeader)
}
