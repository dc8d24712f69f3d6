package routers_test

// An application of each framework behaves the same below a prefix as at the root.

import (
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/go-chi/chi/v5"
	chimiddleware "github.com/go-chi/chi/v5/middleware"
	"github.com/labstack/echo/v5"
	echomiddleware "github.com/labstack/echo/v5/middleware"

	"github.com/readdress/readdress/internal/test/mounttest"
)

func TestMountedChi(t *testing.T) {
	router := chi.NewRouter()
	handlers := mounttest.Handlers()
	upload := handlers["/upload"]
	handlers["/upload"] = func(w http.ResponseWriter, r *http.Request) {
		upload(w, r)
		r.MultipartForm.RemoveAll() // chi copies the request too, so this is needed even at the root
	}
	for path, handler := range handlers {
		router.Handle(path, handler)
	}
	router.Get("/users/{id}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, "user", chi.URLParam(r, "id"), r.PathValue("id"), r.Pattern)
	})
	router.Handle("/docs", http.RedirectHandler("/docs/", http.StatusMovedPermanently))
	router.Handle("/files/*", http.StripPrefix("/files", http.FileServer(http.Dir(mounttest.Folder(t)))))
	mounttest.Compare(t, router)
}

func TestMountedGin(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	router := gin.New()
	router.UseRawPath, router.MaxMultipartMemory = true, mounttest.MaxMemory
	handlers := map[string]gin.HandlerFunc{
		"/users/:id": func(c *gin.Context) { c.String(http.StatusOK, "user %s %s", c.Param("id"), c.FullPath()) },
		"/docs/":     func(*gin.Context) {},
		"/redirect":  func(c *gin.Context) { c.Redirect(http.StatusFound, "/login?next=1#form") },
		"/cookie":    func(c *gin.Context) { c.SetCookie("id", "1", 0, "/cart", "", false, true) },
		"/upload": func(c *gin.Context) {
			file, err := c.FormFile("file")
			if err == nil {
				c.JSON(http.StatusOK, file.Size)
			}
		},
		"/stream": func(c *gin.Context) {
			c.Stream(func(io.Writer) bool { // until the client has left
				c.SSEvent("", "1")
				time.Sleep(time.Millisecond)
				return true
			})
		},
	}
	for path, handler := range mounttest.Handlers() {
		if handlers[path] == nil {
			handlers[path] = gin.WrapF(handler)
		}
	}
	for path, handler := range handlers {
		router.Any(path, handler)
	}
	router.Static("/files", mounttest.Folder(t))
	mounttest.Compare(t, router)
}

func TestMountedEcho(t *testing.T) {
	e := echo.New()
	for path, handler := range mounttest.Handlers() {
		e.Any(path, echo.WrapHandler(handler))
	}
	e.GET("/users/:id", func(c *echo.Context) error { return c.String(http.StatusOK, "user "+c.Param("id")+" "+c.Path()) })
	e.GET("/docs", func(c *echo.Context) error { return c.Redirect(http.StatusMovedPermanently, "/docs/") })
	e.GET("/redirect", func(c *echo.Context) error { return c.Redirect(http.StatusFound, "/login?next=1#form") })
	e.GET("/stream", func(c *echo.Context) error {
		fmt.Fprintln(c.Response(), "data: 1")
		http.NewResponseController(c.Response()).Flush()
		<-c.Request().Context().Done()
		return nil
	})
	e.Static("/files", mounttest.Folder(t))
	mounttest.Compare(t, e)
}

// These handlers build their redirects from RequestURI.

func TestMountedProfilerOfChi(t *testing.T) {
	router := chi.NewRouter()
	router.Mount("/debug", chimiddleware.Profiler())
	mounttest.Browse(t, router,
		mounttest.Visit{Target: "/debug", Shows: "Types of profiles"},
		mounttest.Visit{Target: "/debug/pprof", Shows: "Types of profiles"},
		mounttest.Visit{Target: "/debug/pprof/goroutine?debug=1", Shows: "goroutine profile"},
	)
}

func TestMountedRedirectsOfEcho(t *testing.T) {
	e := newEcho()
	e.Pre(echomiddleware.RemoveTrailingSlashWithConfig(echomiddleware.RemoveTrailingSlashConfig{RedirectCode: http.StatusMovedPermanently}))
	e.GET("/secure", func(*echo.Context) error { return echo.ErrNotFound }, echomiddleware.HTTPSRedirect())
	mounttest.Browse(t, e,
		mounttest.Visit{Target: "/files/a/?b=1", Shows: "file a"},
		mounttest.Visit{Target: "/old", Shows: "file new"},
		mounttest.Visit{Target: "/secure?a=1", Shows: "301 https://ROOT/secure?a=1"},
	)
}
