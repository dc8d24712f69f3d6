package rewritehttp_test

// Real handlers work below a prefix as they do at the root. Those of frameworks are in
// examples/routers, and a proxy before nginx is in internal/test/livetest.

import (
	"fmt"
	"net/http"
	"net/http/pprof"
	"net/url"
	"testing"

	"github.com/readdress/readdress/internal/test/mounttest"
)

func TestMountedFileServer(t *testing.T) {
	mounttest.Browse(t, http.FileServer(http.Dir(mounttest.Folder(t))),
		mounttest.Visit{Target: "/", Shows: `href="docs/"`},
		mounttest.Visit{Target: "/docs", Shows: `href="a.txt"`},
		mounttest.Visit{Target: "/docs/index.html", Shows: "ROOT/docs/\n"},
		mounttest.Visit{Target: "/docs/a.txt/", Shows: "0123456789"},
	)
}

func TestMountedPprof(t *testing.T) {
	app := http.NewServeMux()
	app.HandleFunc("/debug/pprof/", pprof.Index)
	mounttest.Browse(t, app,
		mounttest.Visit{Target: "/debug/pprof", Shows: "Types of profiles"},
		mounttest.Visit{Target: "/debug/pprof/goroutine?debug=1", Shows: "goroutine profile"},
	)
}

func TestMountedLogin(t *testing.T) {
	app := http.NewServeMux()
	app.HandleFunc("GET /account/{page}", func(w http.ResponseWriter, r *http.Request) {
		session, err := r.Cookie("session")
		if err != nil {
			http.Redirect(w, r, "/login?next="+url.QueryEscape(r.RequestURI), http.StatusFound)
			return
		}
		fmt.Fprint(w, r.PathValue("page"), " of ", session.Value)
	})
	app.HandleFunc("GET /login", func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "next", Value: r.FormValue("next"), Path: "/login"})
		fmt.Fprint(w, "log in")
	})
	app.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) {
		next, err := r.Cookie("next")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		http.SetCookie(w, &http.Cookie{Name: "session", Value: r.FormValue("user"), Path: "/account"})
		http.Redirect(w, r, next.Value, http.StatusSeeOther)
	})
	app.HandleFunc("POST /logout", func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Path: "/account", MaxAge: -1})
		http.Redirect(w, r, r.Referer(), http.StatusSeeOther)
	})
	mounttest.Browse(t, app,
		mounttest.Visit{Target: "/account/orders?page=2", Shows: "log in"},
		mounttest.Visit{Target: "/login", Form: url.Values{"user": {"ann"}}, Shows: "orders of ann"},
		mounttest.Visit{Target: "/logout", Form: url.Values{}, Shows: "log in"},
	)
}
