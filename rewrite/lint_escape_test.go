package rewrite_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
)

func ExampleProgram_Lint_insideAnEscape() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.ReplacePathRegex("2024", "2025")}}, nil)
	fmt.Println(program.Lint()[0].Err)
	// Output:
	// "2024" can match inside an escape, as it does at the %20 of "/a%2024": begin the expression and its replacement with the text before the match, which must not match a % or a digit; for the beginning of a segment, write "/2024" and "/2025"
}

func TestLintIsSilentUnlessAMatchCanBeginInsideASpace(t *testing.T) {
	for _, expr := range []string{
		"old", "dev", "a", "_", "[a-z]+", "(?i)index", `\.html$`, "v2024", "21", "2x", "1999", "[1-9]{4}", "%20", `(?:%20)+`, "-[0-9]+",
		"^/2024|^/old", "^/[0-9]+", "/2024", "/[0-9]+", "(^|/)2024", `([/_-])2024`, `\b024`, "$", "/?$", "/+",
		"[^/]+", "[^/]+$", `(.*)\.html`, ".+", `[^.]*2024`,
	} {
		if findings := program(rewrite.ReplacePathRegex(expr, "x")).Lint(); len(findings) > 0 {
			t.Errorf("%s: %v", expr, findings)
		}
	}
	if findings := program(rewrite.RewritePath("2024", "/2025")).Lint(); len(findings) > 0 {
		t.Errorf("RewritePath keeps nothing of the escape: %v", findings)
	}
}

// The example in the finding has to show the fault, and the advised rule must be free of it.
func TestLintOfAMatchInsideASpace(t *testing.T) {
	quoted := regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	for expr, text := range map[string]string{
		"2024": "2024", "0": "0", "2": "2", "007": "007", "[0-9]+": "7", `\d{4}`: "1234", `(19|20)\d\d`: "1999", `[1-9]\d*`: "5", `\w+`: "word",
		`\b2024\b`: "2024", "old|2024": "old", `(?i)([0-9]+)\.html$`: "1.HTML", "0+": "00", `(?:v)?2`: "v2", "[^-a-z%/]": "7",
	} {
		findings := program(rewrite.Last(rewrite.ReplacePathRegex(expr, "new"))).Lint()
		if len(findings) != 1 {
			t.Errorf("%s: %d findings", expr, len(findings))
			continue
		}
		var parts []string // the expression, the example, and the advised arguments
		for _, part := range quoted.FindAllString(findings[0].Err.Error(), -1) {
			part, _ = strconv.Unquote(part)
			parts = append(parts, part)
		}
		u := withPath(parts[1])
		_, err := program(rewrite.ReplacePathRegex(expr, "new")).Apply(rewrite.AfterLocation, &u, nil)
		if err != rewrite.ErrPath {
			t.Errorf("%s: the example %s becomes %s, %v", expr, parts[1], u.Path, err)
		}
		advised := program(rewrite.ReplacePathRegex(parts[2], parts[3]))
		got := applied(t, advised, withPath("/-%2024/"+text))
		if got.Path != "/-%2024/new" || len(advised.Lint()) > 0 {
			t.Errorf("%s: the advised %s gives %s, and the findings %v", expr, parts[2], got.Path, advised.Lint())
		}
	}
}

func TestLintDoesNotAdviseASecondSlash(t *testing.T) {
	for expr, template := range map[string]string{"[0-9]+": "v$0", "^/a|2024": "/x", "/?2024": "x", "2024": "/x"} {
		findings := program(rewrite.ReplacePathRegex(expr, template)).Lint()
		if len(findings) != 1 || !strings.HasSuffix(findings[0].Error(), "must not match a % or a digit") {
			t.Errorf("%s: got %v", expr, findings)
		}
	}
}
