package nginx

// This file translates the directives of a snippet that change headers.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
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
	var unset *ingress.Problem
	switch {
	case err != nil:
		unset = r.fail(class.Header, CodeVariable, "%s: %v", d, err)
	case !token.Is(name) || strings.ContainsFunc(text, dialect.IsControl):
		unset = r.o.Error(CodeValue, r.at, "%s: the name or the value has an invalid character, so the header is not set", d)
	case r.expanded+size > maxText:
		unset = r.o.Error(CodeValue, r.at, "%s: values with variables may have %d bytes in all, and %d may depend on the request, so the header is not set", d, maxText, maxTemplates)
	case text == "":
		*list = append(*list, ingress.HeaderOp{Op: ingress.RemoveHeader, Name: name})
	default:
		r.expanded += size
		*list = append(*list, ingress.HeaderOp{Op: op, Name: name, Value: text})
	}
	if unset != nil && list == &r.request {
		r.withhold(dialect.Replacement{Name: name, Value: text}, unset)
	}
}

// withholdInputs withholds the headers that d, an unsupported directive or block, would replace with headers-more.
// That takes their names, so a wildcard closes the path instead.
func (r *snippetReader) withholdInputs(d snippet.Directive, isConditional bool, p *ingress.Problem) {
	if d.Name == "if" && d.Block != "" && !isConditional {
		inner, _ := snippet.Nginx(d.Block[1 : len(d.Block)-1])
		for _, d := range inner {
			r.withholdInputs(d, true, p)
		}
	}
	for _, arg := range d.Args {
		name, text, _ := strings.Cut(arg, ":")
		switch {
		case !strings.HasSuffix(d.Name, "_input_headers") || strings.HasPrefix(name, "-"):
		case strings.HasSuffix(name, "*"):
			r.fail(class.Guard, CodeSnippet, "%s has a wildcard, so a client could forge the headers that it removes: name each of them", d)
			return
		default:
			r.withhold(dialect.Replacement{Name: strings.TrimSpace(name), Value: text, IsConditional: isConditional}, p)
		}
	}
}

// maxWithheld bounds the headers that one snippet withholds, and the variables that are followed for that.
const maxWithheld = 256

// setVariable matches a set directive, and captures its variable and its value.
var setVariable = regexp.MustCompile(`\bset\s+(\$\w+)\s+([^;]{1,128})`)

// withhold removes the client's value of a header that cannot be set.
func (r *snippetReader) withhold(header dialect.Replacement, p *ingress.Problem) {
	if len(r.withheld) == maxWithheld || r.o.getsFromAuthentication(header.Name) {
		return
	}
	if r.variables == nil {
		r.variables = append([][]string{}, setVariable.FindAllStringSubmatch(r.text, maxWithheld)...)
	}
	for _, set := range r.variables { // as in set $target $http_destination
		if header.Value == set[1] {
			header.Value = set[2]
		}
	}
	r.withheld = append(r.withheld, header.Withhold(p)...)
}

// getsFromAuthentication reports whether a header is among the response headers of the auth-url that applies to o.
// The client's value of such a header never passes, and removing it would also remove that of the service.
func (o *object) getsFromAuthentication(header string) bool {
	if o.authHeaders == nil {
		var names string
		if o.annotations[prefix+"auth-url"] != "" {
			names = o.annotations[prefix+"auth-response-headers"]
		} else if o.settings["global-auth-url"] != "" && o.annotations[prefix+"enable-global-auth"] != "false" {
			names = o.settings["global-auth-response-headers"]
		}
		o.authHeaders = make(map[string]bool)
		for name := range strings.SplitSeq(strings.ToLower(names), ",") {
			o.authHeaders[strings.TrimSpace(name)] = true
		}
	}
	return o.authHeaders[strings.ToLower(header)]
}
