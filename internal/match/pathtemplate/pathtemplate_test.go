package pathtemplate

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

var valid = map[string][]Segment{
	"/":                       {{Rest, "", 1}},
	"/{$}":                    {{Literal, "", 1}},
	"/a":                      {{Literal, "a", 1}},
	"/a/":                     {{Literal, "a", 1}, {Rest, "", 3}},
	"/{a}/{$}":                {{Param, "a", 1}, {Literal, "", 5}},
	"/users/{id}/{rest...}":   {{Literal, "users", 1}, {Param, "id", 7}, {Rest, "rest", 12}},
	"/café/%61%2f/{é_1}":      {{Literal, "caf%C3%A9", 1}, {Literal, "a%2F", 7}, {Param, "é_1", 14}},
	"/{user-id}/{a--b...}":    {{Param, "user-id", 1}, {Rest, "a--b", 11}},
	"/{id}%2ejson/é{a}...{b}": {{Mixed, "{id}.json", 1}, {Mixed, "%C3%A9{a}...{b}", 13}},
	"/{name}:cancel/..{x}":    {{Mixed, "{name}:cancel", 1}, {Mixed, "..{x}", 15}},
}

var tooMany = func() string {
	template := "/"
	for i := range MaxMixed + 1 {
		template += fmt.Sprintf("{p%02d}.", i)
	}
	return template
}()

var invalid = map[string]string{
	"":                      "no slash at offset 0",
	"GET /a":                "no slash at offset 0",
	"/a//b":                 "an empty segment at offset 3",
	"/a/%2e./b":             `the dot-segment "%2e." at offset 3`,
	"/{id":                  "a { without } at offset 1",
	"/id}":                  "a } without { at offset 3",
	"/v{n":                  "a { without } at offset 2",
	"/{a}}":                 "a } without { at offset 4",
	"/v{a}{b}":              "a parameter directly after another at offset 5",
	"/{a}.{a}":              `a second parameter named "a" at offset 5`,
	"/{a...}.json":          `"{a...}" beside other text at offset 1`,
	"/a{$}":                 `"{$}" beside other text at offset 2`,
	"/v{n:[0-9]}":           "a parameter with a pattern at offset 4",
	"/%4{a}":                "a % without two hexadecimal digits at offset 1",
	"/{{a}}":                `the parameter name "{a" at offset 2`,
	"/{name=jobs/*}:cancel": "a parameter with a pattern at offset 6",
	"/{-a}":                 `the parameter name "-a" at offset 2`,
	tooMany:                 "too many parameters in one segment at offset 193",
	"/{id:[^/]+}":           "a parameter with a pattern at offset 4",
	"/{}":                   `the parameter name "" at offset 2`,
	"/{...}":                `the parameter name "" at offset 2`,
	"/{1a}":                 `the parameter name "1a" at offset 2`,
	"/{user-}":              `the parameter name "user-" at offset 2`,
	"/{$...}":               `the parameter name "$" at offset 2`,
	"/{a...}/":              `"{a...}" before the end at offset 1`,
	"/{$}/a":                `"{$}" before the end at offset 1`,
	"/{a}/{a...}":           `a second parameter named "a" at offset 5`,
	"/a?id={id}":            "a question mark at offset 2",
	"/{a}?id={id}":          "a question mark at offset 4",
	"/a#b":                  "a # at offset 2",
	"/a\n":                  "a control byte at offset 2",
	"/100%":                 "a % without two hexadecimal digits at offset 4",
}

func TestParse(t *testing.T) {
	for template, want := range valid {
		if got, err := Parse(template); err != nil || !slices.Equal(got, want) {
			t.Errorf("Parse(%q) = %v, %v, want %v", template, got, err, want)
		}
	}
	for template, want := range invalid {
		if _, err := Parse(template); err == nil || !strings.HasPrefix(err.Error(), "has "+want+": write ") {
			t.Errorf("Parse(%q): error %v, want %s", template, err, want)
		}
	}
}

// FuzzParse checks that ServeMux accepts every template that Parse accepts, apart from our additions.
func FuzzParse(f *testing.F) {
	for template := range valid {
		f.Add(template)
	}
	for template := range invalid {
		f.Add(template)
	}
	f.Fuzz(func(t *testing.T, template string) {
		segments, err := Parse(template)
		if err != nil {
			if e, ok := errors.AsType[*Error](err); !ok || e.Offset < 0 || e.Offset > len(template) {
				t.Errorf("Parse(%q): %v has no position in the template", template, err)
			}
			return
		}
		isOurs := func(s Segment) bool { return s.Kind == Mixed || s.Kind != Literal && strings.Contains(s.Text, "-") }
		if !slices.ContainsFunc(segments, isOurs) {
			http.NewServeMux().Handle("GET "+template, http.NotFoundHandler()) // panics if invalid
		}
	})
}
