package main

// Files that are as costly to load or to serve as we could make them. bench/README.md has the results.

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

var repeat = strings.Repeat

// filled returns head and as many items as the service accepts, but no more than most. Each # in an item becomes its number.
func filled(head, item string, most int) string {
	var b strings.Builder
	b.WriteString(head)
	for i := range most {
		next := strings.ReplaceAll(item, "#", fmt.Sprint(i))
		if b.Len()+len(next) > maxFileSize {
			break
		}
		b.WriteString(next)
	}
	return b.String()
}

const many = maxFileSize

// costlyExpressions are each tried in all of places.
var costlyExpressions = map[string]string{
	"ordinary":       `^/docs/page-#/(.*)$`,
	"repeats":        `^.{0,96}#`,
	"large-repeats":  `^/#[a-z]{1,1000}`,
	"runs":           `^/#(?:[a-z]+/){500}`,
	"fixed-repeats":  `^/[a-p]#x{188}$`,
	"classes":        "/#" + repeat(`\pL`, 100),
	"folded-classes": "(?i)/#" + repeat(`[\pL\pM]`, 50),
	"repeated-class": `^/#\pL{1000}`,
	"merged-classes": "/#" + repeat("(?:", 30) + `\pL` + repeat(`|\x{100})`, 30),
	"ranges":         "/#%aa(?i)[" + repeat(`A-\777`, 140) + "]",
	"ascii-ranges":   "/#%aa(?i)[" + repeat(`\w`, 2000) + "]",
	"wide-ranges":    "(?i)/#[" + repeat(`B-\x{1e942}`, 30) + "]",
	"wide-classes":   "(?i)/#%aa" + repeat(`[\pLB-ᾀ]`, 20),
	"unclosed":       "(?i)/#[" + repeat(`B-\x{1e942}`, 360),
	"nested":         "/#%aa" + repeat("(?:", 98) + repeat(".", 490) + repeat(").", 98),
	"deeply-nested":  "/#%aa" + repeat("(?:", 400) + repeat(".", 1990) + repeat(").", 400),
	"alternatives":   repeat(".", 100) + "%aa#|" + repeat(".", 100) + "b",
	"accents":        repeat("é", 150) + "#|" + repeat("é", 150) + "b",
	"escapes":        `(?i)k#=[\w äöüßéèêàç€–]{1,20}$`,
	"idle-escapes":   "/#(?:" + repeat(`\p{Ps}`, 20) + "){0}",
	"dots":           "^/#%aa" + repeat(".", 980) + `\b\B`,
	"options":        "/#%aa" + repeat(".?", 490) + `\b\B`,
	"stars":          repeat(".*", 10) + `\b\B|\b\B#`,
	"captures":       "^/[a-p]#" + repeat("(x)", 1300) + "$",
	"assertions":     repeat(`(?:\b|\B|(?m:$)|$|^|.)`, 40) + " #",
	"idle-spaces":    "/#(?:" + repeat(`\s`, 100) + "){0}",
	"idle-accents":   "(?i)/#(?:" + repeat(`[Ā-ſ]`, 20) + "){0}",
	"too-large":      `#.{0,999}.{0,999}.{0,999}`,
	"punctuation":    "^/#" + repeat(",", 700),
}

// places are the ways to use an expression, which is written for %s. The replacement of the rule takes the
// most parses: $0 adds a group, and Lint looks into a colon.
var places = map[string][2]string{
	"path":   {"redirects:\n", "- {path: '%s', to: /}\n"},
	"unless": {"redirects:\n- to: /\n  unless:\n", "  - '%s'\n"},
	"query":  {"redirects:\n", "- {query: ['%s'], to: /}\n"},
	"rule":   {"rules:\n", "- action: {last: {replacePathRegex: ['%s', 'a:$0']}}\n"},
}

const slowToMiss = `- {path: '.*.*.*.*.*.*.*.*.*.*\b\B|\b\B#|/[a-o]$', to: /}` + "\n"

// hostileFiles returns a function for each file, so that a process holds only the one that it measures.
func hostileFiles() map[string]func() string {
	fill := func(head, item string) func() string { return func() string { return filled(head, item, many) } }
	text := func(file string) func() string { return func() string { return file } }
	files := map[string]func() string{
		"loops.yaml":           fill(filled("redirects:\n", slowToMiss, 550)+"- {path: '^/(.*)', to: /x$1}\n", "- {path: aaaaaaaaaa#, to: /}\n"),
		"comparisons.yaml":     fill(filled("redirects:\n", slowToMiss, 500), "- {path: '^/aaaaaaaaaa#/[a-p]$', to: /}\n"),
		"both-lists.yaml":      fill(filled("redirects:\n", "- {path: '^.{0,96}#', to: /}\n", 3200)+"rules:\n", "- action: {last: {rewritePath: ['^.{0,96}#', /]}}\n"),
		"hosts.yaml":           fill("redirects:\n- {path: &p '^/x{20}(a|b)', to: /}\n", "- {host: h#.a, path: *p, to: /x}\n"),
		"long-targets.yaml":    fill("redirects:\n- {path: ^/$, to: &t /"+repeat("$0", 200)+"}\n", "- {path: ^/#, to: *t}\n"),
		"aliased-rules.yaml":   fill("redirects:\n- &a {to: /, path: a}\n", "- *a\n"),
		"aliased-text.yaml":    fill("redirects:\n- &a {to: /, query: ['"+repeat("x", 3500)+"']}\n", "- *a\n"),
		"aliased-lists.yaml":   text("redirects:\n- &a {to: /, unless: [" + repeat("a,", 50_000) + "]}\n" + repeat("- *a\n", 7)),
		"aliased-large.yaml":   text("redirects:\n- unless: [&p '.{0,999}.{0,999}.{0,999}'" + repeat(",*p", 40_000) + "]"),
		"aliased-invalid.yaml": text("redirects:\n- unless: [&p '" + repeat(`\w`, 10) + "(?!'" + repeat(",*p", 40_000) + "]"),
		"aliased-empty.yaml":   text("rules:\n- &a {action: {deleteQuery: [" + repeat("'',", 50_000) + "]}}\n" + repeat("- *a\n", 7)),
		"aliased-nulls.yaml":   text("rules:\n- &a {action: {deleteQuery: [" + repeat("~,", 100_000) + "]}}\n" + repeat("- *a\n", 10)),
		"aliased-keys.yaml":    text(filled("redirects:\n- &a\n  headers:\n", "   k#: a\n", 15_000) + repeat("- *a\n", 15)),
		"headers.yaml":         fill("redirects:\n- to: /\n  headers:\n", "   k#: a#\n"),
		"unknown-keys.yaml":    fill("", "k#: a\n"),
		"faults.yaml":          text("redirects: [" + repeat("a,", 130_000) + "]"),
		"empty-rules.yaml":     text("redirects: [" + repeat("{},", 87_000) + "]"),
		"nested-lists.yaml":    fill("redirects:\n", "- path: "+repeat("[", 9000)+repeat("]", 9000)+"\n"),
		"nested-maps.yaml":     fill("rules:\n", "- action: "+repeat("{last: ", 9000)+"a"+repeat("}", 9000)+"\n"),
		"nested-merges.yaml":   text(filled("redirects:\n- {path: (, headers: ", "{k#: a, <<: ", 9000) + "{}" + repeat("}", 9001)),
		"prefixes.yaml":        fill("rules:\n", "- action: {replacePathPrefix: [/a, /a/a]}\n"),
		"fusion.yaml":          fill("rules:\n", "- action: {addPathPrefix: /a#}\n- action: {trimPathText: [/a#/a, /a]}\n"),
		"names.yaml":           text(filled("rules:\n- action: {deleteQuery: [", "a#,", 35_000) + "]}"),
		"templates.yaml":       fill("rules:\n", "- action: {last: {rewriteURL: ['/{a}/{b}-#/{c...}', '/{c...}?a={a}']}}\n"),
		"growth.yaml":          text(filled("rules:\n", "- action: {replacePathRegex: ['(.)', '$1$1']}\n- action: {rewritePath: ['^(.{1,900})', '$1']}\n", 32)),
		"searches.yaml":        text(filled("rules:\n", `- action: {replacePathRegex: ['(?:.*a){20}\b\B|a', 'a']}`+"\n", 64)),
		"faults.json":          text(`{"rules": [` + repeat(`{"action":{"setPath":""}},`, 10_000) + "{}]}"),
		"empty-rules.json":     text(`{"redirects": [` + repeat(`{},`, 87_000) + "{}]}"),
		"expressions.json":     text(`{"redirects": [{"unless": [` + repeat(`"(",`, 65_000) + `""]}]}`),
		"nested.json":          text(`{"rules": [{"action": ` + repeat(`{"last":`, 9000) + "1" + repeat("}", 9001) + "]}"),
		"ordinary.csv":         fill("from,to\n", "/old/page-#,/new/#\n"),
		"spellings.csv":        fill("from,to\n", "/(',/a\n"),
		"faults.csv":           fill("from,to\n", "a\n"),
		"hosts.csv":            fill(filled("from,to\n", "/#,/#0\n", 5000), "http://h#.a/,/1\n"),
		"parameters.csv":       fill(filled("from,to\n", "/p?a#=1&b=1&c=1&d=1&e=1,/x\n", 256), "/#,/p?b=#\n"),
	}
	for name, expr := range costlyExpressions {
		for place, form := range places {
			files[name+"-in-"+place+".yaml"] = fill(form[0], fmt.Sprintf(form[1], expr))
		}
	}
	return files
}

// cutToLoad returns the lines of a file before the one at which it has passed a limit. A file that stays just
// within the limits costs the most, because it is compiled and linted.
func cutToLoad(s *service, name, file string) string {
	answer := s.put("acme", name, file)
	var line int
	_, err := fmt.Sscanf(answer, "422 "+name+":%d:", &line)
	if err != nil || !strings.Contains(answer, "the limit is") {
		return file
	}
	return strings.Join(slices.Collect(strings.Lines(file))[:line-1], "")
}

// hostileRequests yields targets up to the size that net/http accepts by default.
func hostileRequests(yield func(target string) bool) {
	for _, size := range []int{1000, 8000, 16_000, 1_000_000} {
		for _, unit := range []string{"a", "a/", "x", "%61", "%C3%A9"} {
			for _, start := range []string{"/", "/1%AA", "/a?k1="} {
				if !yield(start + repeat(unit, size/len(unit))) {
					return
				}
			}
		}
	}
}

// BenchmarkHostile reports the time to upload each file, whether it has loaded, and the time of its slowest request.
func BenchmarkHostile(b *testing.B) {
	files := hostileFiles()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b.Run(name, func(b *testing.B) {
			s := newService(b)
			file := cutToLoad(s, name, files[name]())
			answer := ""
			for b.Loop() {
				b.StopTimer()
				s.sites.Clear()
				runtime.GC() // so that the peak of memory is that of one upload
				b.StartTimer()
				answer = s.put("acme", name, file)
			}
			var slowest time.Duration
			for target := range hostileRequests {
				start := time.Now()
				s.get("acme.sites.example" + target)
				slowest = max(slowest, time.Since(start))
			}
			b.ReportMetric(slowest.Seconds(), "s/request")
			b.ReportMetric(float64(strings.Count(answer[:3], "200")), "loaded")
		})
	}
}
