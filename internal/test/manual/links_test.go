package manual_test

import (
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/readdress/readdress/internal/test/repo"
)

// TestMarkdownLinks follows every relative link and anchor in the Markdown
// files, and every web address stays unvisited.
func TestMarkdownLinks(t *testing.T) {
	repo.Enter(t)
	root := os.DirFS(".")
	docs := parsePages(t)
	for _, name := range slices.Sorted(maps.Keys(docs)) {
		for _, l := range docs[name].links {
			if fault := checkLink(root, docs, name, l.target); fault != "" {
				t.Errorf("%s:%d: link to %s: %s", name, l.line, l.target, fault)
			}
		}
	}
}

// A doc comment can link to the manual only by its web address.
func TestLinksFromDocCommentsToTheManual(t *testing.T) {
	repo.Enter(t)
	docs := parsePages(t)
	definition := regexp.MustCompile(`// \[.+\]: https://` + regexp.QuoteMeta(repo.Module) + `/blob/main(/\S+)`)
	links := 0
	for _, name := range filesEndingIn(t, ".go") {
		for _, link := range definition.FindAllStringSubmatch(repo.Read(t, name), -1) {
			links++
			if fault := checkLink(os.DirFS("."), docs, name, link[1]); fault != "" {
				t.Errorf("%s: link to %s: %s", name, link[1], fault)
			}
		}
	}
	if links == 0 {
		t.Error("no link was found")
	}
}

// parsePages returns all Markdown files of the repository, by name.
func parsePages(t *testing.T) map[string]document {
	docs := make(map[string]document)
	for _, name := range filesEndingIn(t, ".md") {
		docs[name] = parseMarkdown(repo.Read(t, name))
	}
	return docs
}

// filesEndingIn lists the files of the repository that have an extension.
func filesEndingIn(t *testing.T, extension string) (names []string) {
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "node_modules"):
			return fs.SkipDir
		case !d.IsDir() && path.Ext(name) == extension:
			names = append(names, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// checkLink says what is wrong with a link in the document from, if anything.
func checkLink(root fs.FS, docs map[string]document, from, target string) string {
	u, err := url.Parse(target)
	if err != nil {
		return err.Error()
	}
	if u.Scheme != "" || u.Host != "" {
		return ""
	}
	name := from
	if u.Path != "" {
		name = path.Join(path.Dir(from), u.Path)
		if rest, ok := strings.CutPrefix(u.Path, "/"); ok {
			name = path.Clean(rest) // GitHub: relative to the repository
		}
		if !fs.ValidPath(name) {
			return "leaves the repository: name the thing without a link"
		}
		if _, err := fs.Stat(root, name); err != nil {
			return "no such file: mend the path, or remove the link"
		}
	}
	if u.Fragment == "" {
		return ""
	}
	doc, ok := docs[name]
	if !ok {
		return name + " is not Markdown, so its anchor cannot be checked: link to the file"
	}
	if !doc.anchors[u.Fragment] {
		return name + " has no heading with that anchor: use the heading's text in lower case, hyphens for spaces, without punctuation"
	}
	return ""
}

// A document is what link checking needs of a Markdown file.
type document struct {
	anchors map[string]bool
	links   []docLink
}

type docLink struct {
	line   int
	target string
}

var (
	fence     = regexp.MustCompile("^ *(```+|~~~+)")
	heading   = regexp.MustCompile(`^ {0,3}#{1,6}[ \t]+(.*?)[ \t]*#*[ \t]*$`)
	codeSpan  = regexp.MustCompile("`[^`]+`")
	mdLink    = regexp.MustCompile(`!?\[([^\]]*)\]\([^)]*\)`)
	inline    = regexp.MustCompile(`\]\(\s*(?:<([^>]*)>|([^\s()]*(?:\([^\s()]*\)[^\s()]*)*))(?:\s+(?:"[^"]*"|'[^']*'))?\s*\)`)
	reference = regexp.MustCompile(`^ {0,3}\[[^\]]+\]:\s*<?([^\s>]+)`)
	htmlLink  = regexp.MustCompile(`<(?:a|img)\s[^>]*(?:href|src)="([^"]*)"`)
)

// parseMarkdown collects anchors as GitHub makes them, and link targets,
// leaving code out. Headings are of the # kind.
func parseMarkdown(text string) document {
	doc := document{anchors: make(map[string]bool)}
	seen := make(map[string]int)
	fenced := ""
	for i, line := range strings.Split(text, "\n") {
		if m := fence.FindStringSubmatch(line); m != nil {
			switch {
			case fenced == "":
				fenced = m[1]
			case strings.HasPrefix(m[1], fenced):
				fenced = ""
			}
			continue
		}
		if fenced != "" {
			continue
		}
		if m := heading.FindStringSubmatch(line); m != nil {
			anchor := slug(m[1])
			if n := seen[anchor]; n > 0 {
				doc.anchors[fmt.Sprintf("%s-%d", anchor, n)] = true
			} else {
				doc.anchors[anchor] = true
			}
			seen[anchor]++
		}
		line = codeSpan.ReplaceAllString(line, "")
		for _, form := range []*regexp.Regexp{inline, reference, htmlLink} {
			for _, m := range form.FindAllStringSubmatch(line, -1) {
				doc.links = append(doc.links, docLink{i + 1, strings.Join(m[1:], "")})
			}
		}
	}
	return doc
}

// slug makes the anchor of a heading.
func slug(text string) string {
	text = mdLink.ReplaceAllString(text, "$1")
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', unicode.In(r, unicode.L, unicode.M, unicode.Nd, unicode.Pc):
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}

func TestParseMarkdown(t *testing.T) {
	doc := parseMarkdown(strings.Join([]string{
		"# The `go` tool: [how & why](b.md), 2 ways #",
		"see [one](a.md#x \"title\") and ![two](<b c.png>) or `[three](no.md)`",
		"```sh",
		"# not a heading [four](no.md)",
		"```",
		"## snake_case Übung",
		"## snake_case Übung",
		"[five]: ../five.md",
		`<a href="six.md">six</a> [seven](seven_(7).md)`,
	}, "\n"))
	for _, anchor := range []string{"the-go-tool-how--why-2-ways", "snake_case-übung", "snake_case-übung-1"} {
		if !doc.anchors[anchor] {
			t.Errorf("no anchor %q in %v", anchor, doc.anchors)
		}
	}
	if n := len(doc.anchors); n != 3 {
		t.Errorf("%d anchors, want 3: %v", n, doc.anchors)
	}
	var got []string
	for _, l := range doc.links {
		got = append(got, fmt.Sprint(l.line, " ", l.target))
	}
	want := []string{"1 b.md", "2 a.md#x", "2 b c.png", "8 ../five.md", "9 seven_(7).md", "9 six.md"}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("links %q, want %q", got, want)
	}
}

func TestCheckLink(t *testing.T) {
	repo.Enter(t)
	root := os.DirFS(".")
	docs := map[string]document{"docs/a.md": {anchors: map[string]bool{"here": true}}, "b.md": {}}
	for target, good := range map[string]bool{
		"https://example.com/nowhere#x": true,
		"#here":                         true,
		"#there":                        false,
		"../go.mod":                     true,
		"/go.mod":                       true,
		"../go.mod#L1":                  false,
		"go.mod":                        false,
		"../../go.mod":                  false,
	} {
		if fault := checkLink(root, docs, "docs/a.md", target); (fault == "") != good {
			t.Errorf("link to %q: fault %q, want a good link: %v", target, fault, good)
		}
	}
}
