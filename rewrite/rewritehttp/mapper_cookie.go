package rewritehttp

// Cookies that are two for a backend, but one for the client.

import (
	"net/http"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/serve/httpcopy"
)

// deletesAnother reports whether a cookie, once mapped, would delete an earlier one of the same response that the backend
// has given another Path. Behind the target http://web/flow, "id=1; Path=/flow" and "id=; Max-Age=0; Path=/" both get Path=/.
// earlierPaths has the backend's Path for each cookie that has been kept, and gets that of this one.
//
// Only a backend's own header can be read like that. A middleware in front writes other Paths for the very same cookie.
func deletesAnother(value, mapped string, earlierPaths map[httpcopy.Cookie]string) bool {
	cookie, path := httpcopy.CookieOf(mapped), httpcopy.CookieOf(value).Path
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
		if t, err := time.Parse(layout, date); err == nil && !strings.Contains(date, " 69 ") { // which is 2069 to a browser
			c.Expires = t
		}
	}
	return c.MaxAge < 0 || c.MaxAge == 0 && !c.Expires.IsZero() && c.Expires.Before(time.Now())
}
