package slip

// This file has the signs that the syntax of a file has become part of a value. Such a value is
// valid and might be meant, so each finding is only a note.

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Text says what a value is, and so which signs count.
type Text uint16

// The kinds of text, which can be combined with |.
const (
	Path      Text = 1 << iota // a literal path, a template, or the target of a rule
	Regex                      // an expression for a path or a query
	DeadRegex                  // one that matches no path, for which weaker signs count too
	Name                       // the name of a query parameter, where a value can be given too
	BareName                   // such a name in an action that takes no value
	OnlyName                   // a BareName, where a list has no other
	Value                      // the value of a header, a cookie or a query parameter
	Host                       // a valid host, in which a curly quote becomes Punycode
	Location                   // the target of a redirect, which is a Path too

	names   = Name | BareName | OnlyName
	regexes = Regex | DeadRegex
	anyText = Path | regexes | names | Value
)

// A leftover is one sign. Its problem follows the quoted text, and has a verb for what was found.
type leftover struct {
	in      Text
	find    func(text string) (found string, offset int)
	problem string
	remedy  string
}

// ForQuotes is the remedy for quotes that have become part of a text.
const ForQuotes = "remove the quotes, or write one pair of straight quotes if the file needs them"

// ForUnfilled is the remedy for what IsUnfilled finds.
const ForUnfilled = "write the value itself, or check the template that has produced this text"

const hasUnfilled = "has the unfilled placeholder %.64q"

// leftovers has the signs, of which Leftover reports the first.
var leftovers = []leftover{
	{anyText, replacementCharacter, "has %+q in place of a character that could not be decoded", "save the file as UTF-8, and type that character again"},
	{anyText, unfilled, hasUnfilled, ForUnfilled},
	{anyText &^ Path, shellVariable, hasUnfilled, ForUnfilled}, // a target can insert a group of that name
	{anyText&^regexes | Host, curlyQuote, "has the curly quote %s as part of its text", ForQuotes},
	{regexes, curlyQuoteOfRegex, "has the curly quote %.1s as part of its text", ForQuotes},
	{Path | names, straightQuote, "has the quote %s as part of its text", ForQuotes},
	{regexes, quoteBeforePath, "has the quote %s as part of its text", ForQuotes},
	{anyText &^ Value, atEnd(isBlank), "has %+q at one end", "remove that character"},
	{Value, atEnd(isBlankButNoSpace), "has %+q at one end", "remove that character"},
	{Path | DeadRegex, secondPath, "is one path, although it has %.64q", "write one path here, and a rule or route of its own for any other"},
	{Path | DeadRegex, endOfLine, "ends in %.64q, which is part of the path here", "remove that, and give a status or flag in a setting of its own"},
	{names, switchWord, "is not a switch, but a parameter with the name %s", "list the names of the parameters that are meant"},
	{Name, partOfQuery, "has %q as part of one name",
		"write only the name of one parameter here, and what follows a = as the value of the condition or action, both without escapes"},
	{BareName | OnlyName, partOfQuery, "has %q as part of one name",
		"write only the name of one parameter here, without escapes, if the action is to apply to every occurrence of that parameter"},
	{OnlyName, separator, "is one name, although it has %q", "if several names are meant, write each as an item of its own"},
	{Location, needlessEscape, "has a backslash before %q, which is no escape here, and stays in the address", "remove that backslash"},
	{Location, anyBackslash, "has a %s, which is no escape here", "it stays in the address"},
}

// Leftover returns a note about the first sign that text has, and its offset. It returns nil for none.
// The note begins with what quote makes of the text.
func (kind Text) Leftover(text string, quote func(string) string) (note *Finding, offset int) {
	if !kind.mayHaveLeftover(text) {
		return nil, -1
	}
	for i := range leftovers {
		sign := &leftovers[i]
		if sign.in&kind == 0 {
			continue
		}
		found, offset := sign.find(text)
		if offset >= 0 {
			problem := quote(text) + " " + fmt.Sprintf(sign.problem, found)
			return &Finding{Problem: problem, Remedy: sign.remedy, InManifest: sign.remedy, IsOnlyNote: true}, offset
		}
	}
	return nil, -1
}

// leftoverBytes marks the bytes of which every sign has one, apart from some signs in names and locations.
var leftoverBytes = func() (marked [256]bool) {
	for b := range marked {
		marked[b] = b <= ' ' || b >= 0x7F || strings.ContainsRune(`"',;<{$`, rune(b))
	}
	return marked
}()

// mayHaveLeftover is a quick test, because every host and path of a route table is checked while it is built.
func (kind Text) mayHaveLeftover(text string) bool {
	switch {
	case kind&names != 0 && (isSwitchWord(text) || strings.ContainsAny(text, "?=%")):
		return true
	case kind&Location != 0 && strings.Contains(text, `\`):
		return true
	case kind == Host:
		return text != "" && (text[0] >= utf8.RuneSelf || text[len(text)-1] >= utf8.RuneSelf)
	}
	for i := range len(text) {
		if leftoverBytes[text[i]] {
			return true
		}
	}
	return false
}

// replacementCharacter finds U+FFFD, which encoding/json makes of each byte that is not UTF-8.
func replacementCharacter(text string) (found string, offset int) {
	return "\uFFFD", strings.Index(text, "\uFFFD")
}

// needlessEscape looks at the first backslash, and returns the character after it if the backslash can
// safely be removed, as Apache does. That is not so in \$1, which would become a capture.
func needlessEscape(text string) (found string, offset int) {
	offset = strings.IndexByte(text, '\\')
	if offset < 0 || strings.IndexAny(text[offset+1:], ".-%") != 0 {
		return "", -1
	}
	return text[offset+1 : offset+2], offset
}

func anyBackslash(text string) (found string, offset int) {
	return "backslash", strings.IndexByte(text, '\\')
}

// placeholders matches what Go's templates, Helm, ERB, make and Kubernetes leave behind.
var placeholders = lazily(`<no value>|<nil>|\{\{[^{}]+\}\}|<%[^<>]*%>|\$\([A-Z][A-Z0-9_]+\)`)

func unfilled(text string) (found string, offset int) {
	if !containsOneOf(text, "<", "{{") && !strings.Contains(text, "$(") {
		return "", -1
	}
	return firstMatch(placeholders(), text)
}

var shellVariables = lazily(`\$\{[A-Z][A-Z0-9_]+\}`)

func shellVariable(text string) (found string, offset int) {
	if !strings.Contains(text, "${") {
		return "", -1
	}
	return firstMatch(shellVariables(), text)
}

// IsUnfilled reports whether a pattern has a placeholder such as {{ .Values.x }} or ${BASE_PATH}.
func IsUnfilled(pattern string) bool {
	_, ofTemplate := unfilled(pattern)
	_, ofShell := shellVariable(pattern)
	return ofTemplate >= 0 || ofShell >= 0
}

// curlyQuotes are what word processors make of straight quotes, in English and in German.
const curlyQuotes = "“”„‘’‚"

// BeginsWithQuote reports whether text begins with a straight or a curly quote.
func BeginsWithQuote(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	return strings.ContainsRune(curlyQuotes+`"'`, first)
}

// curlyQuote finds one at the beginning, or a double one at the end that closes nothing. A single
// one at the end may be an apostrophe.
func curlyQuote(text string) (found string, offset int) {
	first, _ := utf8.DecodeRuneInString(text)
	if strings.ContainsRune(curlyQuotes, first) {
		return string(first), 0
	}
	rest, isClosed := strings.CutSuffix(text, "”")
	if isClosed && !strings.ContainsAny(rest, curlyQuotes) {
		return "”", len(rest)
	}
	return "", -1
}

// curlyQuoteOfRegex is curlyQuote for an expression. A flag or a ^ may have been put before the quote,
// and one after a $ is no apostrophe.
func curlyQuoteOfRegex(expr string) (found string, offset int) {
	rest := strings.TrimLeft(strings.TrimPrefix(expr, "(?i)"), "^ ")
	found, offset = curlyQuote(rest)
	if offset >= 0 {
		return found, len(expr) - len(rest) + offset
	}
	before := strings.TrimRight(expr, curlyQuotes)
	if before != expr && strings.HasSuffix(before, "$") {
		return expr[len(before):], len(before)
	}
	return "", -1
}

// straightQuote is curlyQuote for those of ASCII.
func straightQuote(text string) (found string, offset int) {
	if strings.HasPrefix(text, `"`) || strings.HasPrefix(text, "'") {
		return text[:1], 0
	}
	if strings.HasSuffix(text, `"`) && strings.Count(text, `"`) == 1 {
		return `"`, len(text) - 1
	}
	return "", -1
}

// quoteBeforePath is straightQuote for an expression, which may be there to find quotes.
func quoteBeforePath(expr string) (found string, offset int) {
	rest := strings.TrimLeft(expr, `"'`)
	beginsPath := strings.HasPrefix(rest, "/") || strings.HasPrefix(rest, "^")
	if !beginsPath || rest == expr {
		return "", -1
	}
	return expr[:1], 0
}

// atEnd returns a function that finds such a character at either end of a text.
func atEnd(is func(rune) bool) func(string) (string, int) {
	return func(text string) (found string, offset int) {
		first, _ := utf8.DecodeRuneInString(text)
		last, size := utf8.DecodeLastRuneInString(text)
		switch {
		case size == len(text): // on its own, it can only be meant
		case is(first):
			return string(first), 0
		case is(last):
			return string(last), len(text) - size
		}
		return "", -1
	}
}

// isBlank reports whether r is white space or invisible. Words of some scripts end in a joiner,
// and some flags in a tag character.
func isBlank(r rune) bool {
	if r < utf8.RuneSelf {
		return unicode.IsSpace(r)
	}
	canEndWord := r == '\u200C' || r == '\u200D' || r == '\U000E007F'
	return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) && !canEndWord
}

func isBlankButNoSpace(r rune) bool { return r != ' ' && isBlank(r) }

// nextPath matches the gap in "/a, /b", "/a,/b" and "/a /b", but not in "/Input / Output" or "[^ /]".
var nextPath = lazily(`((?:[,;]\s*|\s+)(?:\^?/|https?://))(?:[^\s\]]|$)`)

func secondPath(text string) (found string, offset int) {
	if !strings.ContainsAny(text, ",; \t\r\n") {
		return "", -1
	}
	path, _, _ := strings.Cut(text, "?") // a query can list paths
	match := nextPath().FindStringSubmatchIndex(path)
	if match == nil || path[match[2]:] == " /$" { // that ends one path, which has a stray space
		return "", -1
	}
	return path[match[2]:match[3]], match[2]
}

// lineEnds matches the ends of lines of other servers, each in a group. A status that is also an
// ordinary number, as in "/Top 200" and "/Error 404", counts only after a file, a folder, a capture
// or a path in lower case.
var lineEnds = lazily(strings.Join([]string{
	`(\s+(?:30[12378]|\d\d\d!|permanent);?)$`,
	`(?:\.\w+|/|\$\d)(\s+(?:200|404|410|last|break|redirect))$`,
	`^(?:https?:)?/[a-z0-9/._-]+(\s+(?:200|404|410))$`,
	`(\s+(?:last|break|redirect);)$`,             // nginx
	`(\s+\[(?:R|L|NC|NE|QSA|END|PT)\b[^\]]*\])$`, // Apache
}, "|"))

func endOfLine(text string) (found string, offset int) {
	if !strings.ContainsAny(text, "; \t") {
		return "", -1
	}
	match := lineEnds().FindStringSubmatchIndex(text)
	for group := 2; group < len(match); group += 2 {
		if match[group] >= 0 {
			return text[match[group]:], match[group]
		}
	}
	if strings.HasSuffix(text, ";") && strings.IndexAny(text, "&;") == len(text)-1 { // so it ends no entity, such as &amp;
		return ";", len(text) - 1
	}
	return "", -1
}

func switchWord(name string) (found string, offset int) {
	if isSwitchWord(name) {
		return name, 0
	}
	return "", -1
}

// isSwitchWord leaves out no and on, which are real names.
func isSwitchWord(name string) bool {
	return strings.EqualFold(name, "true") || strings.EqualFold(name, "false") || strings.EqualFold(name, "yes")
}

var queryPunctuation = lazily(`[?=]|%[0-9A-Fa-f]{2}`)

func partOfQuery(name string) (found string, offset int) {
	if !strings.ContainsAny(name, "?=%") {
		return "", -1
	}
	return firstMatch(queryPunctuation(), name)
}

func separator(name string) (found string, offset int) {
	offset = strings.IndexAny(name, ", \t\n")
	if offset < 0 {
		return "", -1
	}
	return name[offset : offset+1], offset
}

func firstMatch(re *regexp.Regexp, text string) (found string, offset int) {
	match := re.FindStringIndex(text)
	if match == nil {
		return "", -1
	}
	return text[match[0]:match[1]], match[0]
}
