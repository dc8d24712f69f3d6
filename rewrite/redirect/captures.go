package redirect

// What the placeholders of a To stand for.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
)

// The Group of a placeholder is the number of a group of Path, or lies in one of these ranges. No
// field is long enough to have so many groups or labels that two ranges would meet.
const (
	firstLabel   = 1 * maxField // plus its position: a label of the request's host
	firstRest    = 2 * maxField // plus its position: that label and all that follow
	firstOfQuery = 3 * maxField // plus its number in match.query
)

func isLabel(p placeholder.Part) bool   { return firstLabel <= p.Group && p.Group < firstRest }
func isRest(p placeholder.Part) bool    { return firstRest <= p.Group && p.Group < firstOfQuery }
func isOfQuery(p placeholder.Part) bool { return firstOfQuery <= p.Group }

// positionOf returns how many labels come before those that a parameter of Host stands for.
func positionOf(p placeholder.Part) int { return p.Group % maxField }

// labelsFor returns what a parameter of Host stands for in a name.
func labelsFor(p placeholder.Part, name string) string {
	if isRest(p) {
		return hostname.Labels(name, positionOf(p), 0)
	}
	return hostname.Labels(name, positionOf(p), 1)
}

// valueFor returns what a group of Query has captured.
func valueFor(p placeholder.Part, query string, offsets []int) string {
	return placeholder.Part{Group: p.Group - firstOfQuery}.Value(query, offsets)
}

// captures are what a target can refer to.
type captures struct {
	path  *regex.Expr // nil if it is invalid
	host  hostPattern
	query queryGroups

	hasHeaders bool
}

// queryGroups has the named groups of a Query.
type queryGroups struct {
	numbers map[string]int // in match.query, or ambiguous
	count   int            // of all groups so far, including the whole matches
	invalid bool
}

// ambiguous stands for a name that several groups have.
const ambiguous = -1

// add adds the groups of the next expression, which is nil if it is invalid.
func (q *queryGroups) add(e *regex.Expr) {
	if e == nil {
		q.invalid = true
		return
	}
	for _, name := range e.Names() {
		_, isTaken := q.numbers[name]
		switch {
		case name == "":
		case isTaken:
			q.numbers[name] = ambiguous
		case q.numbers == nil:
			q.numbers = map[string]int{name: q.count}
		default:
			q.numbers[name] = q.count
		}
		q.count++
	}
}

// number is a placeholder.Namer. A number always means a group of Path.
func (c captures) number(name string) (int, *placeholder.Error) {
	position, inHost := c.host.labels[name]
	ofQuery, inQuery := c.query.numbers[name]
	inQuery = inQuery && pathtemplate.IsIdentifier(name)
	inPath := (inHost || inQuery) && c.path != nil && slices.Contains(c.path.Names(), name)
	switch {
	case inHost && inPath:
		return 0, sharedName(name, "both Host and Path have")
	case inHost && inQuery:
		return 0, sharedName(name, "both Host and Query have")
	case inPath && inQuery:
		return 0, sharedName(name, "both Path and Query have")
	case inQuery && ofQuery == ambiguous:
		return 0, sharedName(name, "names several groups of Query")
	case inQuery:
		return firstOfQuery + ofQuery, nil
	case inHost && name == c.host.rest:
		return firstRest + position, nil
	case inHost:
		return firstLabel + position, nil
	}
	return c.numberInPath(name)
}

func sharedName(name, how string) *placeholder.Error {
	return placeholder.At("capture "+quote(name)+", which "+how+",", 0, "a different name for each")
}

// numberInPath is number for a name that neither Host nor Query is known to have.
func (c captures) numberInPath(name string) (int, *placeholder.Error) {
	group, fault := placeholder.FindGroup(c.path, name)
	isName := pathtemplate.IsIdentifier(name)
	switch {
	case fault == nil:
	case c.host.isOpen() && name == c.host.rest+"...":
		fault.Remedy = "${" + c.host.rest + "} without the dots"
	case !isName && c.query.count > 0:
		fault.Remedy += " of Path, or ${name} for a group (?P<name>...) of Query"
	case !isName:
	case c.host.invalid: // it may be one of its parameters
		return firstLabel, nil
	case c.query.invalid:
		return firstOfQuery + 1, nil
	case slip.IsNginxVariable(name):
		fault.Remedy = c.adviceForVariable(name) + "; there are no variables of nginx here"
	case c.hasHeaders:
		fault.Remedy = "a name from Host, Path or Query, since the expressions of headers capture nothing"
	}
	return group, fault
}

// checkApacheVariables reports the first variable such as %{REQUEST_URI} or %1 in a To. Neither is a valid escape.
func (c captures) checkApacheVariables(text string) error {
	for at := range len(text) - 1 {
		_, isEscape := escape.Octet(text, at)
		if text[at] != '%' || isEscape {
			continue
		}
		switch next := text[at+1]; {
		case '1' <= next && next <= '9':
			return placeholder.At("Apache's capture "+text[at:at+2], at,
				"${name} for a group (?P<name>...) of Query or a parameter of Host, or %25 for a percent sign")
		case next == '{':
			name, _, _ := strings.Cut(text[at+2:], "}")
			return placeholder.At("Apache's variable "+quote(name), at, c.adviceForVariable(name))
		}
	}
	return nil
}

// adviceForVariable says what to write in place of a variable of nginx or Apache. The rule has to
// match the same requests afterwards.
func (c captures) adviceForVariable(name string) string {
	name = strings.ToLower(name)
	switch {
	case name == "request_uri":
		return "$0 with " + c.wholePath() + `, and no final "?", because $0 lacks the query, which is appended to To`
	case name == "uri", name == "document_uri":
		return "$0 with " + c.wholePath()
	case name == "host", name == "http_host", name == "server_name":
		if c.host.key != "" || c.host.isOpen() || c.host.invalid {
			return "the rule's own Host, with ${name} for any parameter of it"
		}
		return "${host} with the Host {host...}, and list your hosts in the option AllowedHosts"
	case name == "scheme", name == "request_scheme":
		return "http or https, in a rule for each Scheme that should be redirected"
	case name == "args", name == "is_args", name == "query_string":
		return `To without it, as in /b or /b?x=1, because the query is kept unless To ends in "?" or DropQuery is set`
	case strings.HasPrefix(name, "arg_"):
		return "${name} for a group (?P<name>...) of Query"
	}
	return "fixed text, or a capture of Host, Path or Query"
}

// wholePath names a Path that has the same requests and groups as that of c, and the whole path as its match.
func (c captures) wholePath() string {
	const longest = 128 // of a Path that is worth repeating
	if c.path == nil || len(c.path.String()) > longest || !strconv.CanBackquote(c.path.String()) {
		return "a Path that matches the same paths from their beginning to their end"
	}
	text := c.path.String()
	if text == "" {
		return "the Path ^/.* for the whole path"
	}
	if regex.HasAlternatives(text) || strings.Contains(text, `\Q`) {
		text = regex.Enclose(text)
	}
	if !c.path.Anchored() {
		text = "^.*?" + text
	}
	if !c.path.EndAnchored() {
		text += ".*"
	}
	return "the Path " + text + " for the whole path" // quoting would double its backslashes
}
