package redirect

// Rules, and their forms in JSON and YAML.

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/text/token"
)

// A Rule answers the requests that meet all of its conditions, which are the fields other than To,
// Status and DropQuery. An empty field holds for every request.
type Rule struct {
	// Scheme is "http" or "https".
	Scheme string `json:"scheme,omitempty" yaml:"scheme,omitempty"`

	// Host is written as in [rewrite.RewriteURL], and compared without case, port or final dot. A
	// parameter matches one whole label, as in {lang}.old.example. A final {name...} matches one
	// or more, as in www.{domain...}, and {host...} alone matches every host and IP address.
	// For subdomains of any depth, test the Host header in Headers instead.
	Host string `json:"host,omitempty" yaml:"host,omitempty"`

	// Path is a regular expression as in [rewrite.RewritePath]. It sees the path without the
	// query, and matches anywhere in it, so write ^/old$ for a single page. If the rule has a To or the status 410,
	// Compile refuses a Path such as /old, which begins with a slash and has no operator but dots.
	//
	// Punctuation that only some clients escape also matches its escape, so ^/a\(1\)$ matches /a%281%29. That holds
	// outside classes, from the first slash up to the first repeat, such as .* or \d+.
	Path string `json:"path,omitempty" yaml:"path,omitempty"`

	// Unless has expressions like Path, none of which may match. It replaces a negative lookahead.
	Unless []string `json:"unless,omitempty" yaml:"unless,omitempty"`

	// To is a path or an http or https URL, and may have a query and a fragment. Unicode in it is
	// converted. A To that begins with a slash or a capture stays on the request's host, and is
	// written as by [rewrite.URL.Location].
	//
	// $1 and ${1} insert a capture of Path, and $0 its whole match. ${name} inserts a named group of
	// Path or Query, or a parameter of Host in lower case. Each is escaped for the component that it
	// lands in. $$ is a dollar sign.
	//
	// A capture directly after the host begins the path, so https://new.example$1 always leads to
	// new.example. As in a rewrite, a missing first slash is added, and if captures make the path
	// begin with a "//" that the request's did not, that becomes one slash.
	//
	// Only a parameter of Host can go into the host. A {name} goes there as a whole label before a fixed
	// domain of at least two labels: https://${lang}.new.example/. Clients then choose any name below
	// that domain, so it must be yours, and not one such as co.uk. The rule does not match unless
	// the label consists of letters, digits and inner hyphens.
	//
	// A {name...} takes the place of that domain, as in https://${host}$0 and https://www.${host}$0.
	// The request's port is dropped. A rule that adds or removes labels matches neither an IP address
	// nor a request without a host. The client's Host header chooses the whole name, so set
	// Options.AllowedHosts unless only your own hosts can reach the list. If it is set, every new host
	// with a parameter of either kind has to be in it.
	To string `json:"to,omitempty" yaml:"to,omitempty"`

	// Status is 301, 302, 303, 307 or 308 if there is a To. The default is 301 for GET and HEAD, and
	// 308 for other methods, with which a client keeps its method and body; see [Request].
	//
	// Without To, it is a status that needs no Location, such as 410, or else 0, which ends the search
	// and so exempts the request from all later rules.
	Status int `json:"status,omitempty" yaml:"status,omitempty"`

	// DropQuery leaves out the request's query, which otherwise follows that of To. As in
	// RewritePath and nginx, a query of To that is empty or ends in "?" does the same.
	DropQuery bool `json:"dropQuery,omitempty" yaml:"dropQuery,omitempty"`

	// Query has regular expressions, all of which must match somewhere in the query. They see it as the
	// client sent it, without the "?" and with its escapes, so write (?:^|&)p=42(?:&|$) for one
	// parameter, and ^$ for no query at all. A space, a control or a character such as ü also matches its escapes,
	// and a space a "+". An escape such as %2F matches in either case.
	//
	// To can insert their named groups. Such a capture goes into the query as it is. In the path it is
	// escaped as by [rewrite.RewriteURL], but keeps its slashes. The rule does not match if that would
	// make a dot-segment, or insert a backslash, a control byte or an invalid escape, in any spelling.
	Query []string `json:"query,omitempty" yaml:"query,omitempty"`

	// Headers has a regular expression for each name of a header, all of which must match somewhere in
	// its value. A missing header is empty, so "." asks for a value and ^$ for none. Names are compared
	// without case, and there are no captures. Only [List.FindRequest] sees headers.
	Headers map[string]string `json:"headers,omitempty" yaml:"headers,omitempty"`

	// UnlessHeaders has expressions like Headers, none of which may match.
	UnlessHeaders map[string]string `json:"unlessHeaders,omitempty" yaml:"unlessHeaders,omitempty"`
}

// fields is a Rule without its methods.
type fields Rule

var ruleOutline = &yamlread.Outline{Form: reflect.TypeFor[fields]()}

// UnmarshalJSON refuses unknown and repeated keys, because a lost condition would widen the rule, and
// null, because an empty rule ends every search. An error leaves r unchanged.
//
// Keys and the scheme may have any letter case, and status and dropQuery may be in quotes. In place of a list,
// unless and query take one expression if it begins with ^, /, ( or \, and has no comma, semicolon or space.
func (r *Rule) UnmarshalJSON(data []byte) error {
	err := r.read(data)
	if err != nil { // package json does not tell where the rule is
		return fmt.Errorf("redirect: rule %.100s: %w", bytes.Join(bytes.Fields(data), []byte(" ")), withRemedy(err))
	}
	return nil
}

// UnmarshalYAML is like [Rule.UnmarshalJSON] for a library such as go.yaml.in/yaml/v3. Read the
// [advice on YAML] before you embed a Rule in a struct.
//
// [advice on YAML]: https://github.com/readdress/readdress/blob/main/docs/configuration.md
func (r *Rule) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, ruleOutline)
	if err != nil {
		return err
	}
	err = n.Decode(ruleOutline.Form, nil, r.read)
	if err != nil {
		return fmt.Errorf("redirect: %w", withRemedy(err))
	}
	return nil
}

func (r *Rule) read(data []byte) error {
	if string(data) == "null" {
		return errors.New("write an object with the keys of a rule, or remove it")
	}
	var read fields
	err := jsonread.UnmarshalLenient(data, &read, isOneExpression)
	if err != nil {
		return err
	}
	read.Scheme = token.LowerScheme(read.Scheme)
	*r = Rule(read)
	return nil
}

func isMismatch(err error) bool {
	_, ok := errors.AsType[*json.UnmarshalTypeError](err)
	return ok
}

// isOneExpression reports whether text can be neither several expressions nor plain text such as a=1, which as an
// expression would also match data=12.
func isOneExpression(text string) bool {
	separates := func(r rune) bool { return r == ',' || r == ';' || unicode.IsSpace(r) }
	return strings.IndexAny(text, `^/(\`) == 0 && !strings.ContainsFunc(text, separates)
}

// withRemedy says more about the fields for which the obvious value of the right type means something else.
func withRemedy(err error) error {
	var field string
	switch fault := err.(type) {
	case *jsonread.Error:
		field = fault.Path
	case *yamlread.Error:
		field = fault.Path
	}
	field = strings.ToLower(field)
	switch {
	case mayMeanPath(err):
		return fmt.Errorf("%w (path is a regular expression that matches anywhere, so write ^/old$ for one page)", err)
	case (field == "headers" || field == "unlessheaders") && isMismatch(err):
		return fmt.Errorf(`%w: make each header's name a key, with a regular expression as its value, as in {"X-Team": "^staff$"}`, err)
	case field == "unless" && isMismatch(err):
		return fmt.Errorf(`%w: give each regular expression an item of its own, as in ["^/a$", "^/b/"]`, err)
	case field == "query" && isMismatch(err):
		return fmt.Errorf(`%w: give each regular expression an item of its own, as in ["(?:^|&)a=1(?:&|$)"] for the parameter a=1`, err)
	case field == "dropquery", strings.HasPrefix(field, "dropquery["):
		return fmt.Errorf("%w: true drops the whole query; to keep a parameter, add an earlier copy of the rule "+
			"that captures it in Query and writes it in To", err)
	}
	return err
}

// mayMeanPath reports whether err is about an unknown key, such as from, that a user might rename to path.
func mayMeanPath(err error) bool {
	unknown, ok := errors.AsType[*jsonread.NameError](err)
	if !ok {
		return false
	}
	meant := names.Mistyped(unknown.Name, unknown.Fields)
	return meant == "" || meant == "path"
}
