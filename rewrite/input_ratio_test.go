package rewrite_test

import (
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
)

// BenchmarkCleanRatio compares Clean on paths in other scripts with decoding them and validating the result.
func BenchmarkCleanRatio(b *testing.B) {
	japanese := url.PathEscape("東京都庁舎の展望室から見える富士山と夕日")
	for script, title := range map[string]string{
		"japanese": japanese, "japanese in lower case": strings.ToLower(japanese), "russian": url.PathEscape("Достопримечательности_Москвы"),
	} {
		path := "/api/wiki/" + title
		decode := cost.Repeat(func() {
			decoded, err := url.PathUnescape(path)
			if err != nil || !utf8.ValidString(decoded) {
				b.Fatal(path, err)
			}
		})
		for name, in := range map[string]rewrite.Input{"default": {}, "strict": {Strict: true}, "normalize": {Normalize: true}} {
			var scratch rewrite.Scratch
			cost.Ratio(b, script+"/"+name, decode, cost.Repeat(func() {
				scratch.Reuse()
				u := rewrite.URL{Host: "www.example.com", Path: path}
				err := in.Clean(&u, &scratch)
				if err != nil {
					b.Fatal(err)
				}
			}))
		}
	}
}
