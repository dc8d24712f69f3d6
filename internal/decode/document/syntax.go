package document

// YAML syntax errors. Package yaml gives at most a line, often not the right one.

import (
	"regexp"
	"sort"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

// A remedy is what to do about a problem of package yaml.
type remedy struct {
	problem string // how it begins
	advice  string
	at      *regexp.Regexp // finds, as its group, the byte that is meant on the line
}

const (
	notYAML         = "this is not YAML: "
	unclosed        = "found unexpected end of stream"
	noDocumentStart = "did not find expected <document start>"
	noKey           = "did not find expected key"
	noDash          = "did not find expected '-' indicator"
	indentLikeItems = "indent this line like the items beside it, and begin it with -"
	unknownEscape   = "found unknown escape character"
	backslash       = `write \\ for a backslash, or put the string in single quotes`
	plainSlash      = `write a plain slash in place of each \/ in double quotes; for any other escape, `
)

// escapedSlash matches an escape that JSON and YAML 1.2 have, but package yaml does not.
var escapedSlash = regexp.MustCompile(`[^\\](?:\\\\)*\\/`)

// jsonEscape matches a line whose first faulty escape is one of JSON, which its group has. Single quotes would change its meaning.
var jsonEscape = regexp.MustCompile(strings.ReplaceAll(`^(?:[^"']|'[^']*'|"VALID")*"VALID(\\/|\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w)`,
	"VALID", `(?:[^"\\]|\\[\\0abtnvfre "'N_LPxU]|\\u(?:[^dD]|[dD][0-7]))*`))

var remedies = []remedy{
	{"found incompatible YAML document", "remove the line %YAML, because only version 1.1 is read, as in Kubernetes", nil},
	{noKey, "indent this line like the keys beside it, and write nothing after a closing quote", nil},
	{noDash, indentLikeItems, nil},
	{"did not find expected ',' or ']'", "write ] after the last item, and put strings with brackets in quotes", nil},
	{"did not find expected ',' or '}'", "write } after the last value, and put strings with braces or brackets in quotes", nil},
	{"did not find expected node content", "write a value, or render the template that this is", nil},
	{"block sequence entries are not allowed", "begin the list on the next line, or put the string in quotes", nil},
	{"mapping values are not allowed", "put a string with a colon in quotes, or correct the indentation", nil},
	{"could not find expected ':'", "write a colon after the key, or indent this line more than the key of the string that it continues", nil},
	{unclosed, "write the closing quote", nil},
	{"found unexpected document indicator", "write the closing quote before the next document begins", nil},
	{noDocumentStart, "indent this line like the first one, or write --- before a new document", nil},
	{"did not find expected comment or line break", "put a string that begins with | or > in quotes, or begin it on the next line", regexp.MustCompile(`[\s\[{,]([|>])`)},
	{"found undefined tag handle", "put a string that begins with ! in quotes", regexp.MustCompile(`(?:^|[\s\[{,])(!)`)},
	{"did not find expected hexdecimal number", backslash, nil},
	{"found invalid Unicode character escape code", backslash, nil},
	{unknownEscape, backslash, regexp.MustCompile(`(?:[^\\]|^)(?:\\\\)*(\\[^\\0abtnvfre "'N_LPxuU\s])`)},
	{"did not find expected alphabetic or numeric character", "put a string that begins with * or & in quotes", regexp.MustCompile(`(?:^|[\s\[{,])([*&])`)},
	{"unknown anchor", "put a string that begins with * in quotes, or name an anchor that is written before", regexp.MustCompile(`(?:^|[\s\[{,])(\*)`)},
	{"found character that cannot start any token", "put a string that begins with @, % or a backquote in quotes", regexp.MustCompile("(?:^|[\\s\\[{,])([@%`])")},
}

var (
	yamlLine = regexp.MustCompile(`^line (\d+): `)
	// fromZero are problems whose lines package yaml counts from 0.
	fromZero = regexp.MustCompile(`^(?:did not find expected (?:<|node|'-'|key$|',')|found (?:undefined tag handle|duplicate %|incompatible))`)
	// elsewhere are problems of which it says at most where the mapping, the
	// sequence or the text around them begins.
	elsewhere = regexp.MustCompile(`^(?:did not find expected (?:'-'|key$)|unknown anchor |found a tab )`)
)

// syntaxError gives an error of package yaml, which has a line at most, the
// column of the first byte on it that can be meant, and says what to do.
func (f *File) syntaxError(err error) *Error {
	problem, line := parts(err)
	if len(f.text) <= maxAgain {
		line = f.lookAgain(problem, line)
		before, _ := f.line(line)
		if why, begin := f.problem(before); why == unclosed && problem != unclosed {
			return &Error{f.firstText(begin), notYAML + "after the quoted string that begins here, " + problem + ": write its closing quote"}
		}
	}
	at := f.firstText(line)
	tab := strings.HasPrefix(f.text[f.lines[at.Line-1]+at.Column-1:], "\t")
	if tab && (strings.Contains(problem, "cannot start any token") || strings.Contains(problem, "tab character")) {
		return &Error{at, notYAML + "there is a tab: YAML is indented by spaces"}
	}
	if cause := f.likelyCause(problem, line); cause != nil {
		return cause
	}
	if advice := f.adviceAbove(problem, line); advice != "" {
		return &Error{at, notYAML + problem + ": " + advice}
	}
	start, end := f.line(line)
	if m := jsonEscape.FindStringSubmatchIndex(f.text[start:max(start, end)]); m != nil && strings.Contains(problem, " escape ") {
		return &Error{f.at(start + m[2]), notYAML + f.text[start+m[2]:start+m[3]] + " is an escape of JSON: write the character itself in its place"}
	}
	detail := notYAML + problem
	if strings.HasPrefix(problem, "unknown anchor") && strings.Contains(f.text, "Secret") {
		detail = notYAML + "unknown anchor" // its name may be a password that begins with *
	}
	for _, r := range remedies {
		if !strings.HasPrefix(problem, r.problem) {
			continue
		}
		detail += ": "
		if r.problem == unknownEscape && escapedSlash.MatchString(f.text) {
			detail += plainSlash
		}
		detail += r.advice
		if r.at == nil {
			break
		}
		if start < end {
			if m := r.at.FindStringSubmatchIndex(f.text[start:end]); m != nil {
				at = f.at(start + m[2])
			}
		}
	}
	return &Error{at, detail}
}

// parts returns what an error of package yaml says, and the line, 1 if it has none.
func parts(err error) (problem string, line int) {
	problem, line = strings.TrimPrefix(err.Error(), "yaml: "), 1
	if m := yamlLine.FindStringSubmatch(problem); m != nil {
		problem = problem[len(m[0]):]
		line, _ = strconv.Atoi(m[1]) // digits
		if fromZero.MatchString(problem) {
			line++
		}
	}
	return problem, line
}

// maxAgain is how large a file is read again to find a problem.
const maxAgain = 256 << 10

// problem returns what package yaml says of the file up to a byte, and the line.
func (f *File) problem(end int) (problem string, line int) {
	// Package yaml omits the line number if it is the first, so add a line.
	err := eachDocument("\n"+f.text[:end], func(*yaml.Node) {})
	if err == nil {
		return "", 0
	}
	problem, line = parts(err)
	return problem, line - 1
}

// lookAgain returns the line of a problem, as package yaml counts them: if that
// does not say it, the first up to which the file has the problem, as what comes
// after it changes nothing.
func (f *File) lookAgain(problem string, line int) int {
	if elsewhere.MatchString(problem) {
		i := sort.Search(len(f.yamlLines), func(i int) bool {
			_, end := f.line(i + 1)
			why, _ := f.problem(end)
			return why == problem
		})
		if i < len(f.yamlLines) {
			return i + 1
		}
	}
	if why, again := f.problem(len(f.text)); why == problem {
		line = again
	}
	line = min(line, len(f.yamlLines))
	text := len(strings.TrimRightFunc(f.text, unicode.IsSpace))
	for line > 1 && f.yamlLines[line-1] >= text { // the end of the file comes too early
		line--
	}
	return line
}

// line returns where a line of package yaml begins and ends, with its line break.
func (f *File) line(line int) (start, end int) {
	i := max(0, min(line, len(f.yamlLines))-1)
	end = len(f.text)
	if i+1 < len(f.yamlLines) {
		end = f.yamlLines[i+1]
	}
	return f.yamlLines[i], end
}

// firstText returns the position of the first byte of a line of package yaml that
// is no space.
func (f *File) firstText(line int) Position {
	start, _ := f.line(line)
	n := len(f.text[start:]) - len(strings.TrimLeft(f.text[start:], " "))
	return f.at(min(start+n, max(start, len(f.text)-1)))
}
