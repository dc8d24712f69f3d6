package manual_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func TestAConditionOfARouteSetsNoVary(t *testing.T) {
	canary := routehttp.On("/", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) }))
	canary.When.Headers = []route.Condition{{Name: "X-Canary", Value: "always"}}
	handler, err := routehttp.NewHandler(nil, routehttp.On("/", http.NotFoundHandler()), canary)
	require.NoError(t, err)
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
	r.Header.Set("X-Canary", "always")
	handler.ServeHTTP(w, r)
	assert.Equal(t, http.StatusAccepted, w.Code)
	assert.Empty(t, w.Header()["Vary"])
}
