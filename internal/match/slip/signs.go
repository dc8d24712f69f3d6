package slip

// Finding signs that literal text was meant as a pattern, such as the star of /assets/*. Real addresses contain
// every kind of punctuation, so a sign is a whole idiom: /c++, /a[1] and /wiki/Special:Export have none.
//
// The main entry points, by kind of text, are InPath, InTemplate, InName, IsPatternValue and ParameterInRegex.
// A false finding can make a program refuse a sound rule or route, so they are cautious. For example, a doubtful
// segment such as /:post* counts as a parameter only with a "usual" name such as id or path (see usualName).
// Only LikelyParameter may guess. HasPreamble and IsScript are for another slip: text before a path's first slash.
//
// Each mayHave function is only a shortcut, which spares most texts the regular expressions.

import (
	"regexp"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/match/pathtemplate"
)

// A Sign is a kind of pattern. The zero Sign means that there is none.
type Sign uint8

// The signs. InPath reports the first of them that a path has.
const (
	Expression    Sign = iota + 1 // /users/[0-9]+ and /img/*.png
	FinalWildcard                 // /assets/*
	Parameter                     // /users/:id and /users/*/files
	Placeholder                   // /users/{id}
	Beside                        // /files/{path}*, where the star beside the parameter is another router's syntax
)

// InPath returns the sign that a literal path has, and its offset.
func InPath(path string) (sign Sign, offset int) {
	if !mayHaveSign(path) {
		return 0, -1
	}
	if i := expressionOffset(path); i >= 0 {
		return Expression, i
	}
	if strings.HasSuffix(path, "*") {
		return FinalWildcard, len(path) - 1
	}
	if i := routerParameterOffset(path); i >= 0 {
		return Parameter, i
	}
	if i := placeholderOffset(path); i >= 0 {
		return Placeholder, i
	}
	return 0, -1
}

// expressionOffset returns the offset of an idiom of regular expressions, or of the star in /*.png, or -1.
func expressionOffset(path string) int {
	if i := regexIdiomOffset(path); i >= 0 {
		return i
	}
	if i := strings.Index(path, "/*."); i >= 0 {
		return i + len("/")
	}
	return -1
}

// MayBeLiteral reports whether a path has no other signs than colons and stars, as the real
// addresses /CSS/:hover and /JavaScript/function* do.
func MayBeLiteral(path string) bool { return regexIdiomOffset(path) < 0 && placeholderOffset(path) < 0 }

// placeholderOffset returns the offset of a "{" that a "}" follows, or -1.
func placeholderOffset(path string) int {
	if i := strings.IndexByte(path, '{'); i >= 0 && strings.Contains(path[i:], "}") {
		return i
	}
	return -1
}

// InTemplate returns the sign that a path template has, and its offset. Since /users/{id} is a sound template,
// the sign is never Placeholder. It also searches inside braces, so /{id:[0-9]+} has the sign Expression.
func InTemplate(template string) (sign Sign, offset int) {
	if !mayHaveSign(template) {
		return 0, -1
	}
	if i := expressionOffset(template); i >= 0 {
		return Expression, i
	}
	if i := routerParameterOffset(template); i >= 0 {
		return Parameter, i
	}
	if i := repeatedParameterOffset(template); i >= 0 {
		return Parameter, i
	}
	if i := besideParameterOffset(template); i >= 0 {
		return Beside, i
	}
	if strings.HasSuffix(template, "*") {
		return FinalWildcard, len(template) - 1
	}
	return 0, -1
}

// repeatedParameterOffset returns the offset of a segment such as :path*, or -1. Only the usual names count, since
// :google+ may be real. InPath does not use it, because rewritehttp.Mount panics for a prefix with a sign, and the
// prefix /:path+ may be meant literally.
func repeatedParameterOffset(template string) int {
	if !strings.Contains(template, ":") || !strings.ContainsAny(template, "*+") {
		return -1
	}
	return segmentOffset(usualRepeat(), template)
}

// besideParameterOffset returns the offset of text that shares a segment with a parameter, and that other
// routers read as a part of the parameter, as with the star of /{path}*. It returns -1 if there is none.
func besideParameterOffset(template string) int {
	if !mayHaveBesideIdiom(template) {
		return -1
	}
	match := besideIdioms().FindStringIndex(template)
	if match == nil {
		return -1
	}
	return match[0]
}

// mayHaveBesideIdiom is a quick test for besideIdioms. It rules out the ordinary templates of
// APIs, such as /{id}:cancel, /{base}...{head} and /{id}/$count.
func mayHaveBesideIdiom(template string) bool {
	if strings.ContainsAny(template, "*+[< ") {
		return true
	}
	hasColon := strings.Contains(template, ":") && containsOneOf(template, "/:{", ".:")
	hasDollar := strings.Contains(template, "$") && containsOneOf(template, "${", "}$")
	hasDots := strings.Contains(template, "...") && (containsOneOf(template, "/...", ".../") || strings.HasSuffix(template, "..."))
	return hasColon || hasDollar || hasDots
}

func containsOneOf(text, a, b string) bool {
	return strings.Contains(text, a) || strings.Contains(text, b)
}

var besideIdioms = lazily(strings.Join([]string{
	`\$\{[^$]`,                             // /${id}
	`/:\{[^${}]+\}(?:[^:]|$)`,              // /:{id}, but not /:{emoji}:
	`\}(?:[*+$ ]|\.\*|\.\.\.|\*\*)(?:/|$)`, // /{path}*, /{name}.* and /{rest}...
	`/(?: |\.\.\.)\{[^$]`,                  // /...{rest}
	`\*\.\{`,                               // /v*.{ext}
	`\}\(?\.:\w`,                           // /{id}(.:format)
	`/(?:\[\{[^{}]+\}\]|<\{[^{}]+\}>)(?:/|$)`, // /[{id}] and /<{id}>
}, "|"))

// ForBeside is the remedy for the sign Beside.
const ForBeside = "remove the text beside the parameter, and write {name...} for the rest of the path"

// InName returns the sign that the name of a query parameter has, and its offset. The sign is
// Expression or FinalWildcard.
func InName(name string) (sign Sign, offset int) {
	if i := regexIdiomOffset(name); i >= 0 {
		return Expression, i
	}
	if strings.HasSuffix(name, "*") {
		return FinalWildcard, len(name) - 1
	}
	return 0, -1
}

// valueIdioms matches the signs of a pattern in a value. It differs from regexIdioms, because values
// have other punctuation than paths, as auth0|42 shows.
var valueIdioms = lazily(strings.Join([]string{
	`^[*^]|\*$`,  // *bot*, ^v2 and Mozilla*
	`://\*\.`,    // https://*.shop.example
	`\.\*|\.\+$`, // .*Mobile and v.+
	`\([^()]*\|`, // (dev|test)
	`^[A-Za-z][\w.-]*(?:\|[A-Za-z][\w.-]*)+$`, // dev|test
	`\][*+]|\\[dw][+{]`,                       // [0-9]+ and \d+
}, "|"))

// IsPatternValue reports whether the value of a header, a cookie or a query parameter looks like a
// regular expression, or has a wildcard at one end.
func IsPatternValue(value string) bool {
	return strings.ContainsAny(value, `*^+|\`) && valueIdioms().MatchString(value)
}

// ParameterInRegex returns the offset of a segment such as :id or :path* in a regular expression, or -1.
// Any name counts, except in two cases, in which the name has to match usualName:
//
//   - The expression ends in "$", since it is then often one real address, such as ^/css/:hover$.
//   - A *, + or ? follows the name, since that may be meant as an operator, as in /:zzz+.
func ParameterInRegex(expr string) int {
	if !strings.Contains(expr, "/:") {
		return -1
	}
	segment := colonSegment
	if strings.HasSuffix(expr, "$") {
		segment = usualParameter
	}
	return segmentOffset(segment(), expr)
}

// LikelyParameter returns the offset of a segment such as :post* or :lang?, whose name need not be a usual one,
// or -1. It is for what ParameterInRegex leaves out. It finds neither a plain :post nor a name of fewer than three
// characters. It can be wrong, so it is only for lists of redirects, where a finding disables no route and fails
// no command.
func LikelyParameter(expr string) int {
	if !strings.Contains(expr, "/:") {
		return -1
	}
	return segmentOffset(wordWithOperator(), expr)
}

// segmentOffset returns the offset after the slash with which a match of re begins, or -1.
func segmentOffset(re *regexp.Regexp, text string) int {
	match := re.FindStringIndex(text)
	if match == nil {
		return -1
	}
	return match[0] + len("/")
}

// ForColon is the remedy for what ParameterInRegex and LikelyParameter find.
const ForColon = `write [^/]+ for a parameter, .* for the rest of the path, or \: for a colon`

// usualName matches the names that people commonly give to parameters, and that are unlikely in a real address.
const (
	usualName         = `(?:\w+(?:_id|Id|ID|_name|Name)|id|uuid|slug|splat|name|path|rest|user|username|locale|version|page|key|token|year|file)`
	usualWithOperator = `/:` + usualName + `[*+?](?:[/$]|$)`
)

var (
	colonSegment     = lazily(`/:[\pL_][\pL\pN_]*(?:[/(]|$)|` + usualWithOperator)   // /:post and /:path*
	usualParameter   = lazily(`/:` + usualName + `[/$(]|` + usualWithOperator)       // /:id$ and /:path*
	usualRepeat      = lazily(`/:` + usualName + `[*+](?:/|$)`)                      // /:path+
	wordWithOperator = lazily(`/:[A-Za-z]\w+(?:\w[*+](?:[/$]|$)|[a-rt-z]\?(?:/|$))`) // /:lang?, but not the plural /:posts?
)

// lazily compiles an expression when it is first needed, which it never is in most programs.
func lazily(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}

// regexIdioms matches text that is typical of a regular expression.
var regexIdioms = lazily(strings.Join([]string{
	`^/?\^`,                 // ^/api
	`\.[a-z]{2,5}\$$`,       // /old.html$
	`\(\.[*+]\)`,            // /api/(.*)
	`/\.[*+]`,               // /api/.*
	`\([^()]*\|`,            // /(en|de)
	`\w\w\|\w\w`,            // /api/v1|v2
	`\|/`,                   // /en|/de
	`\(\[`,                  // /([abc])
	`\[\^`,                  // /[^/]+
	`/v\[\d\d+\](?:/|$)`,    // /api/v[12]
	`\\[dw](?:[+*{/$\\]|$)`, // /users/\d+
	`\\\.[\w(]`,             // /old\.html
	`\[(?:[_.~%-]*(?:[01]-9|a-[fz]|A-[FZ]|\\[dw]))+[_.~%-]*\]`, // /users/[0-9]+
}, "|"))

// regexIdiomOffset returns the offset of the first of regexIdioms in text, or -1.
func regexIdiomOffset(text string) int {
	mayHaveIdiom := strings.ContainsAny(text, `^|[\*+`) || strings.HasSuffix(text, "$")
	if !mayHaveIdiom {
		return -1
	}
	if match := regexIdioms().FindStringIndex(text); match != nil {
		return match[0]
	}
	return -1
}

// routerParameterOffset returns the offset of a segment such as :id, * or *rest, which many routers read
// as a parameter, or -1.
func routerParameterOffset(path string) int {
	if !containsOneOf(path, ":", "*") {
		return -1
	}
	offset := 0
	for segment := range strings.SplitSeq(path, "/") {
		name, hasColon := strings.CutPrefix(segment, ":")
		if hasColon && pathtemplate.IsIdentifier(name) || strings.HasPrefix(segment, "*") {
			return offset
		}
		offset += len(segment) + 1
	}
	return -1
}

// signBytes marks a set of bytes such that every sign contains at least one of them.
var signBytes = [256]bool{'^': true, '$': true, '|': true, '[': true, '\\': true, '*': true, '+': true, ':': true, '{': true}

// mayHaveSign is a quick test, because every path of a route table is checked while it is built.
func mayHaveSign(text string) bool {
	for i := range len(text) {
		if signBytes[text[i]] {
			return true
		}
	}
	return false
}

// preamble matches what people write in front of a path by mistake.
var preamble = lazily(strings.Join([]string{
	`^[\s\x{A0}!~=*]`, // a space, or the first character of !/admin, ~ /admin (nginx) or */admin
	`^[^/]*\s\^?/`,    // GET /admin
	`^\^?(?:(?:[\w-]+\\?\.)+[A-Za-z]+|[\w.-]+:\d+|localhost|https?\??:)/`, // shop.example/admin and https://
}, "|"))

// HasPreamble reports whether text, which lacks its first slash, begins with something that is no part of
// a path, as "GET /admin" does. A slash in front would make it valid, but it would match nothing.
func HasPreamble(text string) bool {
	first, _, _ := strings.Cut(text, "/")
	isRelative := IsScript(first) && !strings.ContainsAny(first, " !~=*") // index.php/a only looks like a host
	return preamble().MatchString(text) && !isRelative
}

var scriptName = lazily(`\.(?:php|html?|aspx?|jsp|cgi)$`)

// IsScript reports whether a name with a dot is that of a file such as index.php, and not of a host.
func IsScript(name string) bool { return scriptName().MatchString(name) }
