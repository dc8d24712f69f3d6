package main

import (
	"fmt"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const staff = `
kind: Secret
metadata: {name: staff}
stringData: {auth: "ann:$apr1$8sFt66rZ$.Fgq7orJhW5Cy.Fc/ZfDS1"}
`

// guarded returns an Ingress for the path /NAME with annotations of ingress-nginx.
func guarded(name string, annotations ...string) string {
	const prefix = "nginx.ingress.kubernetes.io/"
	return fmt.Sprintf("---\nkind: Ingress\nmetadata: {name: %s, annotations: {%s}}\n"+
		"spec: {rules: [{http: {paths: [{path: /%[1]s, pathType: Prefix, backend: {service: {name: r0, port: {number: 80}}}}]}}]}\n",
		name, prefix+strings.Join(annotations, ", "+prefix))
}

func TestEnforce(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("there is no SIGHUP")
	}
	backend := httptest.NewServer(echo("r0"))
	defer backend.Close()
	cmd, base, _, stderr := startProgram(t, "-enforce", "-upstream", "r0="+address(backend), "-upstream", "sso="+address(backend))
	statuses := func(user string, paths ...string) (list []int) {
		for _, path := range paths {
			res, err := backend.Client().Get(strings.Replace(base, "//", "//"+user, 1) + path)
			require.NoError(t, err)
			res.Body.Close()
			list = append(list, res.StatusCode)
		}
		return list
	}
	reload := func() {
		write(t, cmd.Args[slices.Index(cmd.Args, "-manifest")+1], staff+
			guarded("office", "allowlist-source-range: 192.0.2.0/24")+
			guarded("local", "allowlist-source-range: 127.0.0.1", "auth-url: 'http://sso.default.svc.cluster.local/'")+
			guarded("staff", "auth-type: basic", "auth-secret: staff")+
			guarded("search", "limit-rpm: '1'", "limit-burst-multiplier: '1'"))
		require.NoError(t, cmd.Process.Signal(syscall.SIGHUP))
		for line := ""; line != "reloaded"; line = stderr.next(t) {
			assert.NotContains(t, line, "error")
		}
	}
	assert.Equal(t, []int{200}, statuses("", "/office"))
	reload()
	assert.Equal(t, []int{403, 200, 401}, statuses("", "/office", "/local", "/staff"))
	assert.Equal(t, []int{200, 200, 200}, statuses("ann:sesame@", "/staff", "/search", "/search"))
	reload()
	assert.Equal(t, []int{503}, statuses("", "/search"))
}
