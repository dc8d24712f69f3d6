//go:build linux

package main

// Starting the servers and a proxy for one round.

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// A proxy has two configurations. Their verbs stand for the addresses of the servers, and then for its own.
type proxy struct {
	name    string
	canary  string // two stable servers and a canary
	plain   string // five equal servers
	command func(folder, file, address string) []string
}

const nginxHead = `
daemon off;
pid nginx.pid;
events {}
http {
    access_log off;
    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
    keepalive_requests 100000000;
    proxy_http_version 1.1;
    proxy_set_header Connection "";
    proxy_read_timeout 2s;`

var proxies = []proxy{example, nginx}

var (
	example = proxy{"examples/proxy", `
- user: {cookie: session}
  backends:
  - {name: stable, weight: 90, servers: [%[1]s, %[2]s]}
  - {name: canary, weight: 10, servers: [%[3]s]}
`, `
- backends:
  - {name: web, weight: 1, servers: [%[1]s, %[2]s, %[3]s, %[4]s, %[5]s]}
`, func(folder, file, address string) []string {
		return []string{filepath.Join(folder, "proxy"), "-routes", file, "-listen", address, "-timeout", "2s", "-access-log=false"}
	}}
	nginx = proxy{"nginx", nginxHead + `
    upstream stable { server %[1]s; server %[2]s; keepalive 64; }
    upstream canary { server %[3]s; keepalive 64; }
    split_clients $cookie_session $version { 90%% stable; * canary; }
    server {
        listen %[4]s;
        location / { proxy_pass http://$version; }
    }
}
`, nginxHead + `
    upstream web { server %[1]s; server %[2]s; server %[3]s; server %[4]s; server %[5]s; keepalive 64; }
    server {
        listen %[6]s;
        location / { proxy_pass http://web; }
    }
}
`, func(folder, file, _ string) []string {
		return []string{"nginx", "-p", folder, "-c", file, "-e", "stderr"}
	}}
)

// A testbed is the servers of one round, and a proxy in front of them.
type testbed struct {
	servers []string
	front   string
	first   *exec.Cmd // the process of the first server
	proxy   *exec.Cmd
}

// with starts a testbed with one of the configurations of p, and ends it when use returns.
func (p proxy) with(ctx context.Context, folder, config string, servers int, use func(testbed)) error {
	return withServers(ctx, folder, servers, func(bed testbed) error {
		var verbs []any
		for _, address := range bed.servers {
			verbs = append(verbs, address)
		}
		verbs = append(verbs, bed.front)
		file := filepath.Join(folder, "config")
		err := os.WriteFile(file, fmt.Appendf(nil, config, verbs...), 0o600)
		if err != nil {
			return err
		}
		bed.proxy, err = start(ctx, bed.front, p.command(folder, file, bed.front))
		if err != nil {
			return err
		}
		defer kill(bed.proxy)
		use(bed)
		return nil
	})
}

// withServers starts a testbed whose proxy is left to use, and ends it when that returns.
func withServers(ctx context.Context, folder string, servers int, use func(testbed) error) error {
	addresses, err := freeAddresses(servers + 1)
	if err != nil {
		return err
	}
	bed := testbed{servers: addresses[:servers], front: addresses[servers]}
	for _, address := range bed.servers {
		cmd, err := start(ctx, address, []string{filepath.Join(folder, "backend"), address})
		if err != nil {
			return err
		}
		defer kill(cmd)
		bed.first = cmp.Or(bed.first, cmd)
	}
	return use(bed)
}

func freeAddresses(n int) (addresses []string, err error) {
	for range n {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

// start runs a command until it listens on address.
func start(ctx context.Context, address string, command []string) (*exec.Cmd, error) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if command[0] == "nginx" {
		cmd.SysProcAttr.Pdeathsig = syscall.SIGTERM // so that it ends its workers too
	}
	err := cmd.Start()
	if err != nil {
		return nil, err
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			return cmd, conn.Close()
		}
	}
	kill(cmd)
	return nil, fmt.Errorf("%q does not listen on %s", command, address)
}

// kill ends a process and its workers, unless that has been done, and returns when the process has ended.
func kill(cmd *exec.Cmd) {
	if cmd.ProcessState == nil {
		syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		cmd.Wait()
	}
}
