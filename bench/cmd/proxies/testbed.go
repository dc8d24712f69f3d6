//go:build linux

package main

// This file finds and configures the programs.

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"text/template"
)

//go:embed config
var configFiles embed.FS

var configs = template.Must(template.ParseFS(configFiles, "config/*"))

var programs = map[string]struct{ args, versionArg, source string }{
	"backend": {args: "-p . -e stderr -c backend.conf"},
	"gateway": {args: "-manifest gateway.yaml -cert cert.pem -key key.pem"},
	"nginx":   {"-p . -e stderr -c nginx.conf", "-v", "Debian's nginx-light"},
	"haproxy": {"-db -f haproxy.cfg", "-v", "Debian's haproxy"},
	"traefik": {"--configFile=traefik.yaml", "version", "conda-forge's traefik"},
	"caddy":   {"run --config Caddyfile", "version", "conda-forge's caddy"},
	"h2load":  {"", "--version", "Debian's nghttp2-client"},
}

// A testbed is a working directory and a running backend.
type testbed struct {
	*plan
	dir      string
	maxConns int
	paths    map[string]string // of the executables
	versions []string
	backend  *server
}

func newTestbed(ctx context.Context, p *plan, dir string) (b *testbed, err error) {
	b = &testbed{plan: p, dir: dir, maxConns: 3*slices.Max(p.connections) + 1024, paths: make(map[string]string)}
	b.versions = []string{fmt.Sprintf("%s, %d cores", runtime.Version(), runtime.GOMAXPROCS(0))}
	for _, name := range append([]string{"h2load", "nginx"}, p.proxies...) {
		if name == "gateway" {
			b.paths[name], err = b.buildGateway(ctx)
		} else if name == "floor" {
			b.paths[name], err = b.build(ctx, ".", "github.com/readdress/readdress/bench/cmd/proxies/floor")
		} else if b.paths[name] == "" {
			err = b.find(ctx, name)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := errors.Join(setFileLimit(uint64(b.maxConns)), writeFiles(dir)); err != nil {
		return nil, err
	}
	b.paths["backend"] = b.paths["nginx"]
	b.backend, err = b.start(ctx, "backend", addresses{})
	return b, err
}

var versionNumber = regexp.MustCompile(`\d+\.\d+\.\d+`)

// find records the path and version of a program.
func (b *testbed) find(ctx context.Context, name string) error {
	for _, candidate := range []string{name, "/usr/sbin/" + name} {
		if path, err := exec.LookPath(candidate); err == nil {
			out, _ := exec.CommandContext(ctx, path, programs[name].versionArg).CombinedOutput() // without it, only the version is missing
			b.paths[name], b.versions = path, append(b.versions, name+" "+string(versionNumber.Find(out)))
			return nil
		}
	}
	return fmt.Errorf("%s is not on PATH: install %s", name, programs[name].source)
}

// buildGateway builds in the library's module, whose dependencies users get.
func (b *testbed) buildGateway(ctx context.Context) (string, error) {
	if b.gateway != "" {
		return filepath.Abs(b.gateway)
	}
	root, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "github.com/readdress/readdress").Output()
	if err != nil {
		return "", fmt.Errorf("cannot find examples/gateway: run this command in the repository, or pass -gateway: %w", err)
	}
	return b.build(ctx, string(bytes.TrimSpace(root)), "./examples/gateway")
}

func (b *testbed) build(ctx context.Context, module, pkg string) (string, error) {
	path := filepath.Join(b.dir, filepath.Base(pkg))
	if out, err := exec.CommandContext(ctx, "go", "-C", module, "build", "-o", path, pkg).CombinedOutput(); err != nil {
		return "", fmt.Errorf("building %s: %w\n%s", pkg, err, out)
	}
	return path, nil
}

// setFileLimit lets child processes open n files. Go raises the soft limit only
// for its own process.
func setFileLimit(n uint64) error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return err
	}
	if limit.Max < n {
		return fmt.Errorf("the proxies need %d open files and may have %d: raise ulimit -Hn or lower -connections", n, limit.Max)
	}
	// HAProxy sizes its tables by the hard limit, which can be a billion.
	return syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: n, Max: n})
}

func freeAddresses() (addr addresses, err error) {
	for _, a := range []*netip.AddrPort{&addr.HTTP, &addr.HTTPS} {
		l, err := listenLow()
		if err != nil {
			return addr, err
		}
		defer l.Close()
		*a = l.Addr().(*net.TCPAddr).AddrPort()
	}
	return addr, nil
}

// listenLow listens on a free port below 32768. Linux gives the higher ones to any socket that
// asks, so one of those could be taken before the program that is to use it has started.
func listenLow() (l net.Listener, err error) {
	const first, end = 10000, 32768
	for range 100 {
		if l, err = net.Listen("tcp4", fmt.Sprint("127.0.0.1:", first+rand.IntN(end-first))); err == nil {
			break
		}
	}
	return l, err
}

// start configures a program for free ports and starts it.
func (b *testbed) start(ctx context.Context, name string, backend addresses) (*server, error) {
	addr, err := freeAddresses()
	if err != nil {
		return nil, err
	}
	values := map[string]any{"Listen": addr, "Backend": backend, "Cores": runtime.GOMAXPROCS(0), "MaxConns": b.maxConns}
	for _, t := range configs.Templates() {
		var text bytes.Buffer
		if err := t.Execute(&text, values); err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(b.dir, t.Name()), text.Bytes(), 0o666); err != nil {
			return nil, err
		}
	}
	cmd := exec.Command(b.paths[name], strings.Fields(programs[name].args)...)
	if name == "gateway" || name == "floor" {
		cmd.Args = append(cmd.Args, "-listen", addr.HTTP.String(), "-listen-tls", addr.HTTPS.String())
	}
	if name == "gateway" {
		cmd.Args = append(cmd.Args, "-upstream", "catalog="+backend.HTTP.String(), "-upstream", "secure="+backend.HTTPS.String())
	}
	cmd.Dir = b.dir
	cmd.Env = append(os.Environ(), "SSL_CERT_FILE=cert.pem")
	cmd.Env = append(cmd.Env, "XDG_DATA_HOME="+b.dir, "XDG_CONFIG_HOME="+b.dir) // for Caddy's state
	return startServer(ctx, cmd, addr)
}
