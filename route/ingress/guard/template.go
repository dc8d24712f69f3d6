package guard

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A request is a client's request with what sitehttp knows about it.
type request struct {
	*http.Request
	client sitehttp.Client
}

func (r request) scheme() string   { return r.client.URL.Scheme }
func (r request) hostPort() string { return r.client.URL.Host }
func (r request) target() string   { return string(r.client.URL.AppendTarget(nil)) }
func (r request) method() string   { return url.PathEscape(r.Method) }
func (r request) address() string  { return r.client.Addr.WithZone("").String() }

func (r request) host() string {
	name, _ := hostname.Split(r.client.URL.Host)
	return strings.ToLower(strings.TrimSuffix(name, "."))
}

// variables are the nginx variables that a template may use.
var variables = map[string]func(request) string{
	"scheme":              request.scheme,
	"pass_access_scheme":  request.scheme,
	"host":                request.host,
	"http_host":           request.hostPort,
	"best_http_host":      request.hostPort,
	"request_uri":         request.target,
	"escaped_request_uri": request.target,
	"request_method":      request.method,
	"remote_addr":         request.address,
}

var variable = regexp.MustCompile(`\$(\{\w+\}|\w*)`)

// A template is a URL, or a part of one, with variables.
type template []piece

// A piece is text, followed by a variable unless value is nil.
type piece struct {
	text   string
	value  func(request) string
	escape bool
}

// parseTemplate parses the text of v from an offset on.
func (o *object) parseTemplate(v dialect.Value, from int) (t template) {
	if i := strings.IndexFunc(v.Text, func(r rune) bool { return r <= ' ' || r > '~' }); i >= 0 {
		o.refuse(v.At(i), "a URL cannot have this character: percent-encode it")
		return nil
	}
	inQuery := false
	for _, match := range variable.FindAllStringIndex(v.Text, -1) {
		if match[0] < from {
			continue
		}
		text, name := v.Text[from:match[0]], strings.Trim(v.Text[match[0]:match[1]], "${}")
		if variables[name] == nil {
			o.refuse(v.At(match[0]), "the variable $%.64s is unsupported: use one such as $scheme, $host or $request_uri", name)
			return nil
		}
		inQuery = inQuery || strings.Contains(text, "?")
		t, from = append(t, piece{text, variables[name], inQuery || name == "escaped_request_uri"}), match[1]
	}
	return append(t, piece{text: v.Text[from:]})
}

func (t template) expand(r request) string {
	var b strings.Builder
	for _, p := range t {
		b.WriteString(p.text)
		if p.escape {
			b.WriteString(url.QueryEscape(p.value(r)))
		} else if p.value != nil {
			b.WriteString(p.value(r))
		}
	}
	return b.String()
}
