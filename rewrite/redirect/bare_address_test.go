package redirect_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/redirect"
)

func TestEachRemedyForABareAddressTakesWhatItSays(t *testing.T) {
	for path, taken := range map[string][3]string{ // by the first, the second and the third remedy
		"/about":  {"/about", "/about/ /about/us", "/about /about/ /about/us /blog/about-cats"},
		"/about/": {"/about/", "/about/ /about/us", "/about/ /about/us"},
		"/a.html": {"/a.html", "", "/a.html /a-html"},
		"/":       {"/", "/ /about /about/ /about/us /blog/about-cats /a.html /a-html", "/ /about /about/ /about/us /blog/about-cats /a.html /a-html"},
	} {
		for _, rule := range (rules{{Path: path, To: "https://new.example/"}, {Path: path, Status: 410}}) {
			_, err := redirect.Compile(rules{rule}, nil)
			require.ErrorContains(t, err, "rule 0: path: ")
			remedies := regexp.MustCompile(`(?:write|,|or) (".*?") for`).FindAllStringSubmatch(err.Error(), -1)
			require.Len(t, remedies, 3)
			for i, remedy := range remedies {
				var inJSON, inYAML redirect.Rule // the remedy is pasted with its quotes
				require.NoError(t, json.Unmarshal([]byte(`{"path": `+remedy[1]+`}`), &inJSON))
				require.NoError(t, yaml.Unmarshal([]byte(`{path: `+remedy[1]+`}`), &inYAML))
				require.Equal(t, inJSON, inYAML)
				rule.Path = inJSON.Path
				list := compile(t, rules{rule}, nil)
				var pages []string
				for page := range strings.FieldsSeq("/ /about /about/ /about/us /blog/about-cats /a.html /a-html") {
					if got, _ := list.Find(request(t, page)); got.Status != 0 {
						pages = append(pages, page)
					}
				}
				assert.Equal(t, taken[i], strings.Join(pages, " "), rule.Path)
			}
		}
	}
}

func TestPathsThatAreNoBareAddresses(t *testing.T) {
	compile(t, rules{
		{Path: "/vendor", Status: 404}, {Path: "/health"}, {Path: ".", To: "/a"}, {Path: "about", To: "/a"}, {Path: `\.pdf$`, To: "/a"},
		{Path: "/about$", To: "/a"}, {Path: `/a\.html`, To: "/a"}, {Path: "/users/:id", To: "/a"}, {Unless: []string{"/about"}, To: "/about"},
	}, nil)
}
