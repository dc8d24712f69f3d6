//go:build linux

package main

// Starting the servers and a proxy for one round.

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

// A proxy has a configuration with verbs for the two stable servers, the canary and its own address.
type proxy struct {
	name, config string
	command      func(folder, file, address string) []string
}

var proxies = []proxy{
	{"examples/proxy", `
- user: {cookie: session}
  backends:
  - {name: stable, weight: 90, servers: [%[1]s, %[2]s]}
  - {name: canary, weight: 10, servers: [%[3]s]}
`, func(folder, file, address string) []string {
		return []string{filepath.Join(folder, "proxy"), "-routes", file, "-listen", address}
	}},
	{"nginx", `
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
    access_log off;
    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
    keepalive_requests 100000000;
    upstream stable { server %[1]s; server %[2]s; keepalive 64; }
    upstream canary { server %[3]s; keepalive 64; }
    split_clients $cookie_session $version { 90%% stable; * canary; }
    server {
        listen %[4]s;
        location / { proxy_pass http://$version; proxy_http_version 1.1; proxy_set_header Connection ""; }
    }
}
`, func(folder, file, _ string) []string {
		return []string{"nginx", "-p", folder, "-c", file, "-e", "stderr"}
	}},
}

func (p proxy) round(ctx context.Context, folder string, half time.Duration, sum *tally) error {
	addresses, err := freeAddresses(4)
	if err != nil {
		return err
	}
	canary, front, file := addresses[2], addresses[3], filepath.Join(folder, "config")
	err = os.WriteFile(file, fmt.Appendf(nil, p.config, addresses[0], addresses[1], canary, front), 0o600)
	if err != nil {
		return err
	}
	var kills []func()
	for _, address := range addresses {
		command := []string{filepath.Join(folder, "backend"), address}
		if address == front {
			command = p.command(folder, file, front)
		}
		kill, err := start(ctx, address, command)
		if err != nil {
			return err
		}
		defer kill()
		kills = append(kills, kill)
	}
	sum.load(front, canary, half, kills[0])
	return nil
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

// start runs a command until it listens on address. kill returns when its process has ended.
func start(ctx context.Context, address string, command []string) (kill func(), err error) {
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	err = cmd.Start()
	if err != nil {
		return nil, err
	}
	kill = func() {
		cmd.Process.Kill()
		cmd.Wait()
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			return kill, conn.Close()
		}
	}
	kill()
	return nil, fmt.Errorf("%q does not listen on %s", command, address)
}
