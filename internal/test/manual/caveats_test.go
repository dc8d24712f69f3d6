package manual_test

// The manual warns of these surprises. Each test shows the surprise, and that the advice helps.

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func TestAMirroredRequestNeedsAContextOfItsOwn(t *testing.T) {
	backend := httptest.NewServer(http.NotFoundHandler())
	defer backend.Close()
	target, err := url.Parse(backend.URL + "/v2")
	require.NoError(t, err)
	mirror := rewritehttp.NewProxy(target)

	location := func(detach func(context.Context) context.Context) string {
		w := httptest.NewRecorder()
		rewritehttp.Mount("/app", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mirror.ServeHTTP(httptest.NewRecorder(), r.Clone(detach(r.Context())))
			http.Redirect(w, r, "/v2/login", http.StatusFound)
		})).ServeHTTP(w, httptest.NewRequest("GET", "/app/cart", nil))
		return w.Header().Get("Location")
	}
	assert.Equal(t, "/app/login", location(context.WithoutCancel))
	assert.Equal(t, "/app/v2/login", location(func(context.Context) context.Context { return context.Background() }))
}
