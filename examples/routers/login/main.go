// Login is a proxy that puts a form login in front of a backend, which it serves below /app. It is
// written to be copied, and docs/logins.md explains its guard. In a clone, run these in two terminals:
//
//	go run ./examples/proxy/backend 127.0.0.1:9001
//	go -C examples/routers run ./login
//
// It has one user, whose password is new at each start, and keeps its sessions in memory. For production,
// look up your own users, limit their attempts, serve https, and make the cookie Secure. A logout does not
// end a WebSocket that is already open.
package main

import (
	"crypto/rand"
	"crypto/subtle"
	"flag"
	"html/template"
	"log"
	"maps"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/alexedwards/scs/v2"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func main() {
	listen := flag.String("listen", "localhost:8080", "the `address` to listen on")
	backend := flag.String("backend", "127.0.0.1:9001", "the backend's `host:port`")
	flag.Parse()
	target, err := url.Parse("http://" + *backend)
	if err != nil || target.Host != *backend || target.Hostname() == "" {
		log.Fatal("-backend is not a host and a port: write it like 127.0.0.1:9001")
	}

	secret := rand.Text()
	isValid := func(user, password string) bool {
		return user == "admin" && subtle.ConstantTimeCompare([]byte(password), []byte(secret)) == 1
	}
	log.Printf("open http://%s/app/orders, log in as admin with the password %s, and log out at /login", *listen, secret)
	server := &http.Server{Addr: *listen, Handler: newHandler(target, isValid), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute}
	log.Fatal(server.ListenAndServe())
}

func newHandler(target *url.URL, isValid func(user, password string) bool) http.Handler {
	login := &formLogin{sessions: scs.New(), isValid: isValid}
	login.sessions.Cookie.Name = "proxy_login" // Flask would overwrite the default, "session"
	login.sessions.Cookie.Secure = false       // set it once clients use https
	proxy := login.keepPrivate(login.newProxy(target))

	mux := http.NewServeMux()
	mux.HandleFunc("GET /login", login.showForm)
	mux.HandleFunc("POST /login", login.logIn)
	mux.HandleFunc("POST /logout", login.logOut)
	app := rewritehttp.Mount("/app", proxy)
	mux.Handle("/app/", rewritehttp.GuardExcept(app, login.require, "/app/{$}", "/app/static/"))

	return refuseOtherOrigins(login.sessions.LoadAndSave(mux))
}

// refuseOtherOrigins covers the backend's forms and WebSockets too, since our cookie admits their requests.
func refuseOtherOrigins(next http.Handler) http.Handler {
	protection := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		judged := *r
		if r.Header.Get("Upgrade") != "" {
			judged.Method = http.MethodPost // a WebSocket begins with GET, which would always pass
		}
		err := protection.Check(&judged)
		if err != nil {
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

type formLogin struct {
	sessions *scs.SessionManager
	isValid  func(user, password string) bool
}

// user returns the name of whoever is logged in, or "".
func (l *formLogin) user(r *http.Request) string { return l.sessions.GetString(r.Context(), "user") }

// require is the guard's check, so it exempts no path, extension or method.
func (l *formLogin) require(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case l.user(r) != "":
			w.Header().Set("Cache-Control", "no-cache") // so that a browser asks again after a logout
			next.ServeHTTP(w, r)
		case r.Method == http.MethodGet || r.Method == http.MethodHead:
			forbidStoring(w)
			http.Redirect(w, r, "/login?next="+url.QueryEscape(r.RequestURI), http.StatusSeeOther)
		default: // a script would follow the redirect, and take the form's 200 for success
			http.Error(w, "log in at /login, and send this request again", http.StatusForbidden)
		}
	})
}

// forbidStoring is for the login's own responses, which depend on the session. A cache would show one
// user's name to others, or send those who have logged in back to the form.
func forbidStoring(w http.ResponseWriter) { w.Header().Set("Cache-Control", "no-store") }

// The form for logging in has no action, so it is sent to the page's own URL, which has the return address.
var page = template.Must(template.New("").Parse(`<!doctype html><title>Login</title>
{{if .Failed}}<p>The user or the password is wrong.</p>{{end}}
{{if .User}}<form method="post" action="/logout"><button>Log out {{.User}}</button></form>
{{else}}<form method="post">
	<label>User <input name="user" autocomplete="username" required autofocus></label>
	<label>Password <input name="password" type="password" autocomplete="current-password" required></label>
	<button>Log in</button>
</form>{{end}}`))

func (l *formLogin) showForm(w http.ResponseWriter, r *http.Request) {
	forbidStoring(w)
	page.Execute(w, map[string]any{"User": l.user(r)})
}

func (l *formLogin) logIn(w http.ResponseWriter, r *http.Request) {
	forbidStoring(w)
	r.Body = http.MaxBytesReader(w, r.Body, 16<<10)
	user := r.PostFormValue("user")
	if !l.isValid(user, r.PostFormValue("password")) {
		w.WriteHeader(http.StatusForbidden)
		page.Execute(w, map[string]any{"Failed": true})
		return
	}
	err := l.sessions.RenewToken(r.Context()) // somebody else may know the old one
	if err != nil {
		l.sessions.ErrorFunc(w, r, err)
		return
	}
	l.sessions.Put(r.Context(), "user", user)
	w.Header().Set("Location", returnAddress(r.FormValue("next")))
	w.WriteHeader(http.StatusSeeOther)
}

// returnAddress keeps the browser on this host, even for //other.example or /\other.example.
func returnAddress(next string) string {
	u, err := rewrite.ParseTarget("", "", next)
	if err != nil || next == "" {
		return "/app/"
	}
	return u.Location()
}

func (l *formLogin) logOut(w http.ResponseWriter, r *http.Request) {
	forbidStoring(w)
	err := l.sessions.Destroy(r.Context())
	if err != nil {
		l.sessions.ErrorFunc(w, r, err)
		return
	}
	http.Redirect(w, r, "/login", http.StatusSeeOther)
}

// newProxy tells the backend the user in X-User. Headers are changed in Rewrite, since open requests skip the check.
func (l *formLogin) newProxy(target *url.URL) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(target)
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		if pr.Out.Context().Err() != nil {
			return
		}
		maps.DeleteFunc(pr.Out.Header, isClaim)
		removeCookie(pr.Out.Header, l.sessions.Cookie.Name)
		if user := l.user(pr.In); user != "" {
			pr.Out.Header.Set("X-User", user)
		}
	}
	mapBack := proxy.ModifyResponse
	proxy.ModifyResponse = func(res *http.Response) error {
		varyByCookie(res.Header)
		res.Header["Set-Cookie"] = slices.DeleteFunc(res.Header["Set-Cookie"], l.setsOurCookie)
		return mapBack(res)
	}
	return proxy
}

// keepPrivate keeps a user's open pages out of shared caches too, since the backend may have made them for that user.
func (l *formLogin) keepPrivate(proxy http.Handler) http.Handler {
	// A guard without open paths makes every response private.
	private := rewritehttp.GuardExcept(proxy, func(next http.Handler) http.Handler { return next })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if l.user(r) != "" {
			private.ServeHTTP(w, r)
			return
		}
		proxy.ServeHTTP(w, r)
	})
}

// setsOurCookie finds a line with which a backend could log its visitors out, or in as somebody else. Some browsers
// send a cookie without a name as its bare value, so "=proxy_login=…" counts too.
func (l *formLogin) setsOurCookie(line string) bool {
	name, _, _ := strings.Cut(strings.TrimLeft(line, "= \t"), "=")
	return strings.TrimSpace(name) == l.sessions.Cookie.Name
}

// varyByCookie keeps a cache from giving a user the anonymous copy of an open page. The session manager's own
// "Vary: Cookie" is not enough, because nginx 1.22 reads only the last line of Vary.
func varyByCookie(header http.Header) {
	var names []string
	for name := range strings.SplitSeq(strings.Join(header["Vary"], ","), ",") {
		name = strings.TrimSpace(name)
		if name == "*" { // it forbids sharing the page, but nginx obeys it only if it stands alone
			header.Set("Vary", "*")
			return
		}
		if name != "" && !strings.EqualFold(name, "Cookie") {
			names = append(names, name)
		}
	}
	header.Set("Vary", strings.Join(append(names, "Cookie"), ", "))
}

// claims are the headers from which a backend may take the user. Add those that yours believes.
var claims = []string{"X-User", "Remote-User", "X-Remote-User", "X-Forwarded-User"}

// isClaim also covers spellings such as X_User, which PHP and WSGI read as X-User.
func isClaim(name string, _ []string) bool {
	return strings.ContainsAny(name, "_.") || slices.ContainsFunc(claims, func(claim string) bool { return strings.EqualFold(name, claim) })
}

// removeCookie does not use Request.Cookies, which would also drop those that it cannot parse, such as JSON.
func removeCookie(header http.Header, name string) {
	var kept []string
	for cookie := range strings.SplitSeq(strings.Join(header["Cookie"], ";"), ";") {
		cookie = strings.TrimSpace(cookie)
		key, _, _ := strings.Cut(cookie, "=")
		if cookie != "" && strings.TrimSpace(key) != name {
			kept = append(kept, cookie)
		}
	}
	header.Del("Cookie")
	if len(kept) > 0 {
		header.Set("Cookie", strings.Join(kept, "; "))
	}
}
