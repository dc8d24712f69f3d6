package controller

import (
	"context"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// plantPanic stores an Ingress with a login, and makes fetching its Secret panic. It returns the number of panics.
func (r rig) plantPanic() *int {
	panics := new(int)
	r.store.contents.fetch = func(key) (*object, error) {
		*panics++
		panic("planted")
	}
	stub := r.object(secrets, "users", "")
	stub.stub = true
	r.store.update(map[key]*object{stub.key: stub})
	r.put(ingresses, "bad", `metadata: {annotations: {nginx.ingress.kubernetes.io/auth-type: basic, nginx.ingress.kubernetes.io/auth-secret: users}}, `+
		ingressSpec("nginx", "bad.example", ""))
	return panics
}

func (r rig) metricsText() string {
	w := httptest.NewRecorder()
	r.adminHandler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	return w.Body.String()
}

func TestABuildThatPanicsLeavesTheLastRoutes(t *testing.T) {
	r := newRig(t, Config{})
	var logged strings.Builder
	r.Logger = slog.New(slog.NewTextHandler(&logged, nil))
	r.put(ingresses, "old", ingressSpec("nginx", "old.example", ""))

	panics := r.plantPanic()
	assert.Equal(t, 200, r.get("http://old.example/").Code)
	assert.Contains(t, r.metricsText(), "\nreaddress_stale_watches 1\n")
	assert.WithinDuration(t, time.Now().Add(retryInterval), r.ingressPanic.retry, retryInterval)

	r.ingressPanic.retry = time.Now().Add(time.Hour)
	r.put(ingresses, "new", ingressSpec("nginx", "new.example", ""))
	assert.Equal(t, 1, *panics, "an event causes no retry")
	assert.True(t, r.put(gatewayClasses, "/own", "spec: {controllerName: "+r.ControllerName+"}"), "Gateways are still built")

	r.ingressPanic.retry = time.Now()
	r.rebuild()
	assert.Equal(t, 2, *panics)
	assert.Equal(t, 1, strings.Count(logged.String(), "panic=planted"))
	assert.Contains(t, logged.String(), "panics_test.go", "the stack is logged")

	r.delete(ingresses, "bad")
	r.ingressPanic.retry = time.Now()
	r.rebuild()
	assert.Equal(t, 200, r.get("http://new.example/").Code, "a change from before the retry is not lost")
	assert.Contains(t, r.metricsText(), "\nreaddress_stale_watches 0\n")
}

func TestAReplicaWhoseFirstBuildPanicsIsNotReady(t *testing.T) {
	r := rig{newController(testConfig(Config{})), t}
	require.Equal(t, 1, *r.plantPanic())
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	assert.False(t, r.firstBuild(ctx))
	assert.Contains(t, r.metricsText(), "\nreaddress_stale_watches 1\n")
}
