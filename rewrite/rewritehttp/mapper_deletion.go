package rewritehttp

// Noticing that the deletion of a cookie would hit another one, once mapping has given both the same Path.

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
)

// hasSeveralPaths reports whether some cookies differ in their Path, without which deletesAnother finds nothing.
func hasSeveralPaths(cookies []string) bool {
	first := inrewrite.CookieOf(cookies[0]).Path
	_, firstAttributes, _ := strings.Cut(cookies[0], ";")
	return slices.ContainsFunc(cookies[1:], func(cookie string) bool {
		_, attributes, _ := strings.Cut(cookie, ";") // which are often the same, and then need not be read
		return attributes != firstAttributes && inrewrite.CookieOf(cookie).Path != first
	})
}

// deletesAnother reports whether a cookie, once mapped, would delete an earlier one of the same response that the backend
// has given another Path. Behind the target http://web/flow, "id=1; Path=/flow" and "id=; Max-Age=0; Path=/" both get Path=/.
// earlierPaths has the backend's Path for each cookie that has been kept, and gets that of this one.
//
// Only a backend's own header can be read like that. A middleware in front writes other Paths for the very same cookie.
func deletesAnother(value, mapped string, earlierPaths map[inspect.Cookie]string) bool {
	cookie, path := inrewrite.CookieOf(mapped), inrewrite.CookieOf(value).Path
	if earlier := earlierPaths[cookie]; earlier != "" && path != "" && earlier != path && isDeletion(value) {
		return true
	}
	earlierPaths[cookie] = path
	return false
}

func isDeletion(value string) bool {
	_, attributes, _ := strings.Cut(value, ";")
	c, _ := http.ParseSetCookie("n=;" + attributes) // only a name or a value can make it fail
	// Browsers also accept dates that package http does not, such as "Thursday, 01-Jan-70 00:00:01 GMT".
	_, date, _ := strings.Cut(strings.ReplaceAll(c.RawExpires, "-", " "), " ")
	for _, layout := range []string{"2 Jan 2006 15:04:05 MST", "2 Jan 06 15:04:05 MST"} {
		if t, err := time.Parse(layout, date); err == nil && !strings.Contains(date, " 69 ") { // Go reads 69 as 1969, but browsers as 2069
			c.Expires = t
		}
	}
	return c.MaxAge < 0 || c.MaxAge == 0 && !c.Expires.IsZero() && c.Expires.Before(time.Now())
}
