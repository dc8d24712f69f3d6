package manual_test

import (
	"log"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/observehttp"
)

func TestTheAccessLogOfTheManual(t *testing.T) {
	var lines strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&lines)
	router := http.NewServeMux()
	router.Handle("/users/{id}", http.NotFoundHandler())
	middleware := func(next http.Handler) http.Handler { return http.TimeoutHandler(next, time.Minute, "") }

	handler := middleware(router)
	handler = observehttp.Handler(handler, observehttp.Log(nil))
	get(handler, "/users/7")
	assert.Contains(t, lines.String(), " path=/users/7 status=404 ")
	assert.NotContains(t, lines.String(), "route=")

	handler = observehttp.Handler(middleware(observehttp.Handler(router)), observehttp.Log(nil))
	get(handler, "/users/7")
	assert.Contains(t, lines.String(), " route=/users/{id}\n")
}
