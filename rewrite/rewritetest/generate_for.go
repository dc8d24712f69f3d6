package rewritetest

// Generating URLs that match a given list of rules.

import (
	"cmp"
	"math/rand/v2"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// CleanURLFor returns the clean URL of an ordinary request. Unlike one of [CleanURL], it always has
// the scheme http or https, a host, and a path that begins with a slash, so its String suits
// [rewrite.Parse] and httptest.NewRequest. The simplest is http://example.com/.
//
// Clients can still write such a URL in unexpected ways, so a property has to allow for these:
//
//   - A letter can be escaped, as in /%61pi, which a rule for /api matches.
//   - Decoding a path can add a slash, as in /a%2Fb, or give invalid UTF-8.
//   - A segment can be empty, as in /api//a.
//   - A host can have a final dot, capitals or a port, or be an address.
//   - url.ParseQuery can return an error, as for a=%zz and a=1;b=2.
//
// If a property compares paths as text, escaped letters and empty segments raise false alarms. To
// prevent those, first clean the URL with a [rewrite.Input] that has Normalize and MergeSlashes. The
// property then no longer tests these spellings, so give them a test of their own.
//
// Three URLs in four are built to match or nearly match the given rules, using their prefixes, path
// patterns, hosts, host suffixes and the query names that they read or write. Some of those paths
// have an escaped letter, are in upper case, or have text before or after what a rule looks for,
// which reveals an expression without its ^ or $. Some are a bare prefix, such as /shop for
// ^/shop/(.*), or have a hyphen in a word. Others have what two rules look for, in either order, or
// are what one rule turns into the input of another. So they meet the rules behind AddPathPrefix,
// StripPathSegments and HostFromPathPrefix too, if that action is among the first or last 64 rules.
//
// It does not know [rewrite.Options].AllowedHosts, so a rule that lets the request choose a host may
// refuse every URL, unless you compile it with AllowAnyHost for the test.
//
// The rules may be empty, and need not compile. Of a long list it reads a random stretch, so its
// time does not grow with the list. To meet all rules of such a list, generate about 50 URLs for each.
//
// The same seed may give other URLs in another version of this package. To keep a URL
// that has found a mistake, write it into a test.
func CleanURLFor(r *rand.Rand, rules []rewrite.Rule) rewrite.URL {
	u := aimAt(r, rules, allowedHosts{})
	u.Scheme = cmp.Or(u.Scheme, "http")
	u.Host = cmp.Or(u.Host, "example.com")
	if u.Path == "*" {
		u.Path = "/"
	}
	return u
}

// aimAt returns a CleanURL, which it has usually changed to match or nearly match the rules.
func aimAt(r *rand.Rand, rules []rewrite.Rule, allowed allowedHosts) rewrite.URL {
	plain := CleanURL(r)
	if oneIn(r, 4) || plain.Path == "*" {
		return plain
	}
	w := wordsOf(r, rulesToRead(r, rules), allowed)
	u := plain
	for n := 0; len(w.names) > n && n < 2 && !oneIn(r, 4); n++ { // two, for rules that bring names together
		addPairs(r, &u, varySpelling(r, pick(r, w.names))+pick(r, []string{"", "=", "=1", "=a%20b"}))
	}
	moves := w.moves
	if len(w.samples) > 0 {
		moves = w.useSamples(r, &u, allowed)
	}
	if len(w.suffixes) > 0 && oneIn(r, 2) { // the other half keeps the host of a sample
		u.Host = pick(r, []string{"", "w.", "a.b."}) + pick(r, w.suffixes).old + pick(r, []string{"", "", ".", ":8080"})
	}
	if len(w.suffixes) > 0 && oneIn(r, 3) {
		u.Host = pick(r, w.suffixes).undo(u.Host)
	}
	takeBack(r, &u, moves, allowed)
	// The words are as people write them, and need not be fit for a URL.
	if new(rewrite.Input).Clean(&u, nil) != nil {
		return plain
	}
	return u
}

// useSamples makes u match or nearly match one of the samples, sometimes below another. It returns
// the moves that run before those, which are still to be taken back.
func (w *words) useSamples(r *rand.Rand, u *rewrite.URL, allowed allowedHosts) (moves []rewrite.Action) {
	inner, others := takeSample(r, w.samples)
	inner.addHostAndQuery(r, u)
	switch {
	case oneIn(r, 10):
		u.Path = firstSegments(r, inner.path)
	case inner.isPrefix:
		u.Path = prependPrefix(inner.path, pick(r, []string{"", "", "x"})+u.Path)
	default:
		u.Path = inner.path
	}
	switch {
	case oneIn(r, 4):
		u.Path = nearMiss(r, u.Path)
	case len(others) > 0 && r.IntN(5) < 2:
		// One rule may remove or replace the outer path, and so make the inner one for an earlier or a later rule.
		outer, _ := takeSample(r, others)
		beforeBoth := min(outer.moves, inner.moves)
		takeBack(r, u, w.moves[beforeBoth:inner.moves], allowed)
		outer.addHostAndQuery(r, u)
		u.Path = prependPrefix(outer.path, strings.TrimPrefix(u.Path, outer.becomes))
		return w.moves[:beforeBoth]
	}
	return w.moves[:inner.moves]
}

// takeSample removes one of the samples. It first chooses between prefixes and whole paths, so that
// one prefix among many expressions is not rare.
func takeSample(r *rand.Rand, samples []sample) (taken sample, others []sample) {
	r.Shuffle(len(samples), func(i, j int) { samples[i], samples[j] = samples[j], samples[i] })
	wantsPrefix := oneIn(r, 2)
	i := max(0, slices.IndexFunc(samples, func(s sample) bool { return s.isPrefix == wantsPrefix }))
	taken = samples[i]
	return taken, slices.Delete(samples, i, i+1)
}

// firstSegments returns one, several or all of the segments with which a rooted path begins.
func firstSegments(r *rand.Rand, path string) string {
	segments := strings.Split(strings.TrimPrefix(path, "/"), "/")
	return "/" + strings.Join(segments[:1+r.IntN(len(segments))], "/")
}

// nearMiss returns a path in upper case, without its first segment, or with text before or after it.
func nearMiss(r *rand.Rand, path string) string {
	segment := "/" + pick(r, plainSegments)
	return pick(r, []string{
		strings.ToUpper(path), withoutFirstSegment(path),
		segment + path, segment + path, "/x" + strings.TrimPrefix(path, "/"),
		path + segment, path + "/", path + "x", path + "-x",
	})
}

func withoutFirstSegment(path string) string {
	_, rest, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return "/" + rest
}

// words is what rules look for.
type words struct {
	samples  []sample
	names    []string // of the query, escaped
	suffixes []suffix
	moves    []rewrite.Action // in running order; see isMove
}

// addSample adds the sample of a rule that runs after the moves so far.
func (w *words) addSample(s sample) {
	s.moves = len(w.moves)
	w.samples = append(w.samples, s)
}

// A suffix is the end of a host that a rule replaces.
type suffix struct{ old, new string }

// undo returns the host that the rule turns into the given one, or else that one itself.
func (s suffix) undo(host string) string {
	labels, found := strings.CutSuffix(host, s.new)
	if !found {
		return host
	}
	return labels + s.old
}

// A sample is a path that a rule looks for, with the host and the query if it needs those too.
type sample struct {
	host, path, query string
	isPrefix          bool   // any path may follow
	becomes           string // the fixed text with which the rule's new path begins
	moves             int    // how many of words.moves run before the rule
}

func (s sample) addHostAndQuery(r *rand.Rand, u *rewrite.URL) {
	u.Host = cmp.Or(s.host, u.Host)
	if s.query != "" {
		addPairs(r, u, s.query)
	}
}

// addPairs puts pairs before or after the query of u.
func addPairs(r *rand.Rand, u *rewrite.URL, pairs string) {
	if u.RawQuery != "" {
		pairs = pick(r, []string{pairs + "&" + u.RawQuery, u.RawQuery + "&" + pairs})
	}
	u.RawQuery, u.ForceQuery = pairs, false
}

func wordsOf(r *rand.Rand, rules []rewrite.Rule, allowed allowedHosts) (w words) {
	for _, rule := range rules {
		action := rule.Action.Inner()
		args := action.Args()
		if action.Op() == rewrite.OpHostFromPathPrefix && len(allowed.names) > 0 { // as a prefix, the host gets near misses
			w.addSample(sample{path: varySpelling(r, "/"+allowed.sample(r)), isPrefix: true})
		}
		if isMove(action) {
			w.moves = append(w.moves, action)
		}
		switch action.Op() {
		case rewrite.OpStripPathSegments, rewrite.OpHostFromPathPrefix:
			w.addSample(sample{path: "/", isPrefix: true}) // any path, once the move itself is taken back
		case rewrite.OpTrimPathPrefix, rewrite.OpTrimPathText:
			for _, prefix := range args {
				w.addSample(sample{path: varySpelling(r, rooted(prefix)), isPrefix: true})
			}
		case rewrite.OpReplacePathPrefix, rewrite.OpReplacePathText:
			w.addSample(sample{path: varySpelling(r, rooted(args[0])), isPrefix: true, becomes: fixedBeginning(args[1])})
		case rewrite.OpRewritePath, rewrite.OpReplacePathRegex:
			if re, err := syntax.Parse(args[0], syntax.Perl); err == nil {
				w.addSample(sample{path: "/" + strings.TrimPrefix(sampleMatch(r, re.Simplify()), "/"), becomes: fixedBeginning(args[1])})
			}
			w.addWrittenNames(args[1])
		case rewrite.OpRewritePathTemplate:
			w.addSample(sample{path: varySpelling(r, fillTemplate(r, fillMostParameters(r, args[0]))), becomes: fixedBeginning(args[1])})
			w.addWrittenNames(args[1])
		case rewrite.OpRewriteURL:
			from := allowed.choose(r, args[0], args[1])
			s := fillURL(r, fillMostParameters(r, from))
			s.becomes = fixedBeginning(args[1])
			w.addSample(s)
			w.addWrittenNames(args[1])
		case rewrite.OpDeleteQueryPrefix:
			for _, prefix := range args {
				w.names = append(w.names, nameEscaper.Replace(prefix)+pick(r, []string{"", "x"}))
			}
		case rewrite.OpSetQuery, rewrite.OpAddQuery, rewrite.OpDefaultQuery:
			w.names = append(w.names, nameEscaper.Replace(args[0]))
		case rewrite.OpDeleteQuery, rewrite.OpKeepQuery, rewrite.OpRenameQuery:
			for _, name := range args {
				if strings.HasSuffix(name, "_") || strings.HasSuffix(name, "-") { // it may be meant as a prefix
					name += pick(r, []string{"", "x"})
				}
				w.names = append(w.names, nameEscaper.Replace(name))
			}
		case rewrite.OpReplaceHostSuffix:
			from, to := inPunycode(args[0]), inPunycode(args[1])
			w.suffixes = append(w.suffixes, suffix{old: strings.TrimPrefix(from, "."), new: strings.TrimPrefix(to, ".")})
		}
	}
	return w
}

// fixedBeginning returns the text before the first placeholder or the query of a replacement,
// without a final slash.
func fixedBeginning(replacement string) string {
	end := strings.IndexAny(replacement+"?", "${?")
	return strings.TrimSuffix(replacement[:end], "/")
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

// fillMostParameters puts a letter in place of all but about two parameters of a template. The others
// will get hard values, and one that does not fit is enough for the rule not to match.
func fillMostParameters(r *rand.Rand, template string) string {
	n := strings.Count(template, "{")
	return wildcard.ReplaceAllStringFunc(template, func(param string) string {
		if param == "{$}" || r.IntN(n) < 2 {
			return param
		}
		return string(rune('a' + r.IntN(26)))
	})
}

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
		return pick(r, []string{"a", "7", "%61pi", "a&b=c", "a+b", "a%2Fb", "%3F%23", "...", "a-b", "a.b-c", ".;"})
	})
}

// fillURL returns a sample that matches the first template of RewriteURL, except that some hosts
// have a further label, and some values do not fit into another component.
func fillURL(r *rand.Rand, template string) (s sample) {
	fill := func(text string, values ...string) string {
		return wildcard.ReplaceAllStringFunc(text, func(string) string { return pick(r, values) })
	}
	template, query, _ := strings.Cut(template, "?")
	host, path, _ := strings.Cut(template, "/")
	if host != "" {
		s.host = pick(r, []string{"", "", "", "", "w."}) + fill(inPunycode(host), "a", "www", "A-1", "a_b") + pick(r, []string{"", "", ".", ":8080"})
	}
	s.path = varySpelling(r, fillTemplate(r, "/"+path))
	s.query = fill(query, "a", "7", "%41b", "a", "7", "a+b", "a%26b=c;d?", "..", "%2e", "..%2Fa", "a/b", "%5C", "%00", "%zz", "")
	return s
}

// nameEscaper escapes what would end a name, or be decoded.
var nameEscaper = strings.NewReplacer("%", "%25", "&", "%26", "=", "%3D", "+", "%2B", "#", "%23", " ", "+")

// prependPrefix joins prefix and path, dropping the final slashes of prefix.
func prependPrefix(prefix, path string) string {
	return strings.TrimRight(prefix, "/") + path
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
		if re.Flags&syntax.FoldCase != 0 && oneIn(r, 2) { // the parser has made it upper case
			return strings.ToLower(string(re.Rune))
		}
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
		for i := range times {
			continuesWord := i == 1 && re.Sub[0].Op == syntax.OpCharClass
			if continuesWord && oneIn(r, 8) {
				b.WriteByte('-') // slugs have hyphens, which a class such as \w lacks
			}
			for _, sub := range re.Sub {
				b.WriteString(sampleMatch(r, sub))
			}
		}
	}
	return b.String()
}

// sampleClass returns a member of a character class, given as ranges. It prefers letters, digits and
// common punctuation, and falls back to a slash if the class has nothing that a path can have.
func sampleClass(r *rand.Rand, class []rune) byte {
	for _, likely := range []string{alphanumeric + "-_.", pathBytes + "%"} {
		members := slices.DeleteFunc([]byte(likely), func(c byte) bool { return !inClass(class, rune(c)) })
		if len(members) > 0 {
			return pick(r, members)
		}
	}
	return '/'
}

func inClass(class []rune, c rune) bool {
	for i := 0; i+1 < len(class); i += 2 {
		if class[i] <= c && c <= class[i+1] {
			return true
		}
	}
	return false
}
