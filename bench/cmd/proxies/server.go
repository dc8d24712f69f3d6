//go:build linux

package main

// This file runs a server and reads what it consumes from /proc.

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

type addresses struct{ HTTP, HTTPS netip.AddrPort }

// A server is a process group that listens on addr.
type server struct {
	addr   addresses
	pid    int
	rate   float64 // requests per second under the last load
	exited chan struct{}
	output bytes.Buffer // may be read once exited is closed
}

// startServer starts cmd and waits until it has loaded its routes.
func startServer(ctx context.Context, cmd *exec.Cmd, addr addresses) (*server, error) {
	s := &server{addr: addr, exited: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = &s.output, &s.output
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	s.pid = cmd.Process.Pid
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	go func() {
		cmd.Wait()
		close(s.exited)
		cancel()
	}()
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if s.serves(ctx, "http") && s.serves(ctx, "https") {
			return s, nil
		}
	}
	s.stop()
	return nil, fmt.Errorf("%s did not start serving (%v):\n%.2000s", cmd.Path, cmd.ProcessState, &s.output)
}

func (s *server) stop() {
	select {
	case <-s.exited:
	default:
		syscall.Kill(-s.pid, syscall.SIGKILL)
		<-s.exited
	}
}

// blame stops the server, and adds its output to err.
func (s *server) blame(name string, err error) error {
	s.stop()
	return fmt.Errorf("%s: %w\n%.2000s", name, err, &s.output)
}

func (s *server) url(scheme, path string) string {
	if scheme == "https" {
		return "https://" + s.addr.HTTPS.String() + path
	}
	return "http://" + s.addr.HTTP.String() + path
}

func (s *server) serves(ctx context.Context, scheme string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url(scheme, "/api/2k"), nil)
	if err != nil {
		return false
	}
	req.Host, req.Close = host, true
	res, err := (&http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}).RoundTrip(req)
	if err != nil {
		return false
	}
	res.Body.Close()
	return res.StatusCode != http.StatusNotFound // as Traefik answers until it has read its routes
}

// usage returns the user and system time so far and the peak resident memory, both
// summed over the server's processes.
func (s *server) usage() (cpu time.Duration, kib int, err error) {
	const tick = 10 * time.Millisecond   // USER_HZ
	const pgrp, utime, stime = 2, 11, 12 // fields after the command name; see proc_pid_stat(5)
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		stat, _ := os.ReadFile(dir + "/stat") // empty if the process has exited
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		if len(fields) <= stime || fields[pgrp] != strconv.Itoa(s.pid) {
			continue
		}
		status, err := os.ReadFile(dir + "/status")
		if err != nil {
			return 0, 0, err
		}
		_, memory, _ := strings.Cut(string(status), "VmHWM:")
		var user, system, peak int
		if _, err := fmt.Sscan(fields[utime]+" "+fields[stime]+" "+memory, &user, &system, &peak); err != nil {
			return 0, 0, fmt.Errorf("reading CPU time and VmHWM from %s: %w", dir, err)
		}
		cpu += time.Duration(user+system) * tick
		kib += peak
	}
	if kib == 0 {
		return 0, 0, errors.New("the process has exited")
	}
	return cpu, kib, nil
}
