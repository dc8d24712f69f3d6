package rewritetest

// Generating URLs that match a given list of rules.

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// CleanURLFor is like [CleanURL], but three URLs in four are built to match or
// nearly match the given rules, using their prefixes, path patterns, hosts, host
// suffixes and the query names that they read or write. One in five of those has an escaped letter. If
// rules is empty or does not compile, it is the same as CleanURL. Of a long list it reads a
// random stretch, so its time does not grow with the list.
func CleanURLFor(r *rand.Rand, rules []rewrite.Rule) rewrite.URL {
	plain := CleanURL(r)
	if oneIn(r, 4) || plain.Path == "*" {
		return plain
	}
	if len(rules) > mostRulesRead {
		start := r.IntN(len(rules)+mostRulesRead-1) - mostRulesRead + 1 // the first and last rules get their share too
		rules = rules[max(start, 0):min(start+mostRulesRead, len(rules))]
	}
	w := wordsOf(r, rules)
	u := plain
	if len(w.prefixes) > 0 {
		first := r.IntN(len(w.prefixes))
		u.Path = prependPrefix(r, w.prefixes[first], pick(r, []string{"", "", "x"})+u.Path)
		if first > 0 && oneIn(r, 3) { // what an earlier rule takes stands before it
			u.Path = prependPrefix(r, w.prefixes[r.IntN(first)], u.Path)
		}
	}
	if len(w.wholes) > 0 && oneIn(r, 2) {
		u.Path = pick(r, w.wholes)
	}
	for n := 0; len(w.names) > n && n < 2 && !oneIn(r, 4); n++ { // two, for rules that bring names together
		pair := varySpelling(r, pick(r, w.names)) + pick(r, []string{"", "=", "=1", "=a%20b"})
		if u.RawQuery != "" {
			pair = pick(r, []string{pair + "&" + u.RawQuery, u.RawQuery + "&" + pair})
		}
		u.RawQuery, u.ForceQuery = pair, false
	}
	if len(w.suffixes) > 0 && !oneIn(r, 4) {
		u.Host = pick(r, []string{"", "w.", "a.b."}) + pick(r, w.suffixes) + pick(r, []string{"", "", ".", ":8080"})
	}
	if len(w.urls) > 0 && oneIn(r, 2) {
		whole := pick(r, w.urls)
		u.Host, u.Path = cmp.Or(whole.Host, u.Host), whole.Path
		u.RawQuery = strings.Trim(pick(r, []string{whole.RawQuery + "&" + u.RawQuery, u.RawQuery + "&" + whole.RawQuery}), "&")
		u.ForceQuery = u.ForceQuery && u.RawQuery == ""
	}
	// The words are as people write them, and need not be fit for a URL.
	if new(rewrite.Input).Clean(&u, nil) != nil {
		return plain
	}
	return u
}

// mostRulesRead is how many rules CleanURLFor reads for one URL.
const mostRulesRead = 64

// words is what rules look for, in the order of the rules.
type words struct {
	prefixes []string      // of paths
	wholes   []string      // paths
	names    []string      // of the query, escaped
	suffixes []string      // of hosts
	urls     []rewrite.URL // without a scheme, and perhaps without a host
}

func wordsOf(r *rand.Rand, rules []rewrite.Rule) (w words) {
	for _, rule := range rules {
		action := rule.Action.Inner()
		args := action.Args()
		if len(args) == 0 {
			continue
		}
		switch action.Op() {
		case rewrite.OpTrimPathPrefix, rewrite.OpTrimPathText:
			for _, prefix := range args {
				w.prefixes = append(w.prefixes, rooted(prefix))
			}
		case rewrite.OpReplacePathPrefix, rewrite.OpReplacePathText:
			w.prefixes = append(w.prefixes, rooted(args[0]))
		case rewrite.OpRewritePath, rewrite.OpReplacePathRegex:
			if re, err := syntax.Parse(args[0], syntax.Perl); err == nil {
				w.wholes = append(w.wholes, rooted(sampleMatch(r, re.Simplify())))
			}
			w.addWrittenNames(args[1])
		case rewrite.OpRewritePathTemplate:
			w.wholes = append(w.wholes, varySpelling(r, fillTemplate(r, args[0])))
			w.addWrittenNames(args[1])
		case rewrite.OpRewriteURL:
			w.urls = append(w.urls, fillURL(r, args[0]))
			w.addWrittenNames(args[1])
		case rewrite.OpDeleteQueryPrefix:
			for _, prefix := range args {
				w.names = append(w.names, nameEscaper.Replace(prefix)+pick(r, []string{"", "x"}))
			}
		case rewrite.OpSetQuery, rewrite.OpAddQuery, rewrite.OpDefaultQuery:
			w.names = append(w.names, nameEscaper.Replace(args[0]))
		case rewrite.OpDeleteQuery, rewrite.OpKeepQuery, rewrite.OpRenameQuery:
			for _, name := range args {
				w.names = append(w.names, nameEscaper.Replace(name))
			}
		case rewrite.OpReplaceHostSuffix:
			w.suffixes = append(w.suffixes, strings.TrimPrefix(args[0], "."))
		}
	}
	return w
}

// placeholder matches a capture or a parameter in a replacement, and an escaped dollar sign.
var placeholder = regexp.MustCompile(`\$[$0-9]|\$[A-Za-z_]\w*|\$?\{[^}]*\}`)

// addWrittenNames adds the names in the query part of a replacement. A capture in a name
// becomes "a", which the generated paths often have.
func (w *words) addWrittenNames(replacement string) {
	_, query, _ := strings.Cut(replacement, "?")
	query = placeholder.ReplaceAllStringFunc(strings.TrimSuffix(query, "?"), func(found string) string {
		if found == "$$" {
			return "$"
		}
		return "a"
	})
	for pair := range strings.SplitSeq(query, "&") {
		if name, _, _ := strings.Cut(pair, "="); name != "" {
			w.names = append(w.names, strings.ReplaceAll(name, " ", "%20"))
		}
	}
}

var wildcard = regexp.MustCompile(`\{[^}]*\}`)

// fillTemplate returns a path that matches a path template. Some parameters have
// characters that are special in a query, or that often separate the parameters of one segment.
func fillTemplate(r *rand.Rand, template string) string {
	if strings.HasSuffix(template, "/") {
		template += "{...}"
	}
	return wildcard.ReplaceAllStringFunc(template, func(param string) string {
		switch {
		case param == "{$}":
			return ""
		case strings.HasSuffix(param, "...}"):
			return pick(r, []string{"", "a", "a/b/", "/a", "a%2Fb/c&d"})
		}
		return pick(r, []string{"a", "7", "%61pi", "a&b=c", "a+b", "a%2Fb", "%3F%23", "...", "a.b-c", "..;"})
	})
}

// fillURL returns a URL that matches the first template of RewriteURL, except that some values
// do not fit into another component.
func fillURL(r *rand.Rand, template string) (u rewrite.URL) {
	fill := func(text string, values ...string) string {
		return wildcard.ReplaceAllStringFunc(text, func(string) string { return pick(r, values) })
	}
	template, query, _ := strings.Cut(template, "?")
	host, path, _ := strings.Cut(template, "/")
	if host != "" {
		u.Host = fill(host, "a", "www", "A-1", "a_b") + pick(r, []string{"", "", ".", ":8080"})
	}
	u.Path = varySpelling(r, fillTemplate(r, "/"+path))
	u.RawQuery = fill(query, "a", "7", "%41b", "a", "7", "a+b", "a%26b=c;d?", "..", "%2e", "..%2Fa", "a/b", "%5C", "%00", "%zz", "")
	return u
}

// nameEscaper escapes what would end a name, or be decoded.
var nameEscaper = strings.NewReplacer("%", "%25", "&", "%26", "=", "%3D", "+", "%2B", "#", "%23", " ", "+")

// prependPrefix joins prefix and path, dropping a final slash of prefix.
func prependPrefix(r *rand.Rand, prefix, path string) string {
	return varySpelling(r, strings.TrimSuffix(prefix, "/")) + path
}

// rooted returns s with one slash in front.
func rooted(s string) string { return "/" + strings.TrimLeft(s, "/") }

// varySpelling escapes one letter of word, one time in five.
func varySpelling(r *rand.Rand, word string) string {
	if oneIn(r, 5) {
		return escapeOneLetter(r, word)
	}
	return word
}

// sampleMatch returns a text that re probably matches. A repetition occurs up to
// two times more often than it must.
func sampleMatch(r *rand.Rand, re *syntax.Regexp) string {
	var b strings.Builder
	switch re.Op {
	case syntax.OpLiteral:
		b.WriteString(string(re.Rune))
	case syntax.OpCharClass:
		b.WriteByte(sampleClass(r, re.Rune))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		b.WriteByte(pick(r, []byte("ab1/")))
	case syntax.OpAlternate:
		return sampleMatch(r, pick(r, re.Sub))
	case syntax.OpStar, syntax.OpPlus, syntax.OpQuest, syntax.OpCapture, syntax.OpConcat:
		times := 1
		switch re.Op {
		case syntax.OpStar:
			times = r.IntN(3)
		case syntax.OpPlus:
			times = 1 + r.IntN(3)
		case syntax.OpQuest:
			times = r.IntN(2)
		}
		for range times {
			for _, sub := range re.Sub {
				b.WriteString(sampleMatch(r, sub))
			}
		}
	}
	return b.String()
}

// sampleClass returns a member of a character class, given as ranges. It falls
// back to a slash if the class has no letter, digit or common punctuation.
func sampleClass(r *rand.Rand, class []rune) byte {
	const likely = alphanumeric + "-_."
	start := r.IntN(len(likely))
	for i := range len(likely) {
		c := rune(likely[(start+i)%len(likely)])
		for j := 0; j+1 < len(class); j += 2 {
			if class[j] <= c && c <= class[j+1] {
				return byte(c)
			}
		}
	}
	return '/'
}
