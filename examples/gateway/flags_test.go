package main

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// startProgram runs the gateway as a process that sends every request to Service r0.
func startProgram(t *testing.T, args ...string) (cmd *exec.Cmd, base string, stdout, stderr lines) {
	file := filepath.Join(t.TempDir(), "m.yaml")
	write(t, file, "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: all}, spec: {ingressClassName: nginx, defaultBackend: {service: {name: r0, port: {number: 80}}}}}")
	cmd = program(append(args, "-manifest", file, "-listen", "127.0.0.1:0")...)
	stdout, stderr = pipe(t, cmd.StdoutPipe), pipe(t, cmd.StderrPipe)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	return cmd, strings.TrimPrefix(stdout.next(t), "listening on "), stdout, stderr
}

func TestAccessLogAndEndpoints(t *testing.T) {
	a, b := httptest.NewServer(echo("a")), httptest.NewServer(echo("b"))
	defer a.Close()
	defer b.Close()
	_, base, stdout, _ := startProgram(t, "-access-log", "-trusted-proxy", "127.0.0.0/8", "-upstream", "r0="+address(a)+","+address(b))
	var endpoints []any
	for range 2 {
		req, err := http.NewRequest("GET", base+"/x?y", nil)
		require.NoError(t, err)
		req.Header.Set("X-Forwarded-For", "192.0.2.7")
		res, err := a.Client().Do(req)
		require.NoError(t, err)
		res.Body.Close()
		var line map[string]any
		require.NoError(t, json.Unmarshal([]byte(stdout.next(t)), &line))
		assert.Subset(t, line, map[string]any{"client": "192.0.2.7", "method": "GET", "target": "/x?y", "status": 200.0})
		endpoints = append(endpoints, line["endpoint"])
	}
	assert.ElementsMatch(t, []any{address(a), address(b)}, endpoints)
}

func TestBrokenResponseIsLogged(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, "short")
	}))
	defer backend.Close()
	_, base, _, stderr := startProgram(t, "-upstream", "r0="+address(backend))
	_, err := ask(new(http.Transport), base, "shop.example", "/x?y")
	assert.Error(t, err)
	line := stderr.next(t)
	for strings.Contains(line, "m.yaml:") { // remarks on the manifest
		line = stderr.next(t)
	}
	assert.Contains(t, line, "shop.example /x?y: service default/r0: ")
}

func TestSIGTERMLetsResponsesFinish(t *testing.T) {
	t.Parallel()
	if runtime.GOOS == "windows" {
		t.Skip("Windows cannot send SIGTERM")
	}
	release := make(chan struct{})
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).Flush()
		wait(r.Context(), release)
		io.WriteString(w, "done")
	}))
	t.Cleanup(backend.Close)
	cmd, base, _, _ := startProgram(t, "-upstream", "r0="+address(backend))
	res, err := backend.Client().Get(base)
	require.NoError(t, err)
	defer res.Body.Close()

	require.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
	require.Eventually(t, func() bool {
		conn, err := net.Dial("tcp", strings.TrimPrefix(base, "http://"))
		return err != nil || conn.Close() != nil
	}, time.Minute, 50*time.Millisecond, "the listener stays open")
	close(release)
	body, err := io.ReadAll(res.Body)
	assert.NoError(t, err)
	assert.Equal(t, "done", string(body))
	assert.NoError(t, cmd.Wait())
}
