package testcluster

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

// A Process is a program that runs in the background.
type Process struct {
	cmd     *exec.Cmd
	logFile string
	done    chan struct{}
	err     error
}

// StartProcess starts a program and writes its output to logFile. On Linux, the
// program is killed when the caller exits, however that happens.
func StartProcess(logFile, program string, args ...string) (*Process, error) {
	log, err := os.Create(logFile)
	if err != nil {
		return nil, err
	}
	defer log.Close()

	cmd := exec.Command(program, args...)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = dieWithParent()
	// These variables could point the program at a real cluster.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "KUBE") || strings.HasPrefix(v, "ETCD_")
	})

	p := &Process{cmd: cmd, logFile: logFile, done: make(chan struct{})}
	started := make(chan error)
	go func() {
		// To Linux, the parent is the thread that started the process.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		started <- cmd.Start()
		p.err = cmd.Wait()
		close(p.done)
	}()
	if err := <-started; err != nil {
		return nil, err
	}
	return p, nil
}

// Pid returns the process ID.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Signal sends a signal to the process.
func (p *Process) Signal(s os.Signal) error { return p.cmd.Process.Signal(s) }

// Done returns a channel that is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.done }

// Wait waits for the process to exit, and returns nil if its status was 0.
func (p *Process) Wait() error {
	<-p.done
	return p.err
}

// Stop kills the process and waits for it. It does nothing if p is nil or has
// already exited.
func (p *Process) Stop() {
	if p != nil {
		p.cmd.Process.Kill()
		<-p.done
	}
}

// Log returns the output so far.
func (p *Process) Log() string {
	log, err := os.ReadFile(p.logFile)
	if err != nil {
		return err.Error()
	}
	return string(log)
}

// Await is like the function [Await], but gives up as soon as the process exits.
// Its error includes the end of the log, unless ctx was canceled.
func (p *Process) Await(ctx context.Context, check func(context.Context) error) error {
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() {
		select {
		case <-p.done:
			cancel(fmt.Errorf("ended with %v", p.cmd.ProcessState))
		case <-running.Done():
		}
	}()
	err := Await(running, check)
	if err == nil || ctx.Err() != nil {
		return err
	}
	log := p.Log()
	return fmt.Errorf("%s: %w\n%s", p.cmd.Args[0], err, log[max(0, len(log)-4096):])
}

// AwaitURL waits until the process answers a GET of url with status 200.
func (p *Process) AwaitURL(ctx context.Context, url string) error {
	return p.Await(ctx, func(ctx context.Context) error { return Probe(ctx, url) })
}

// Await calls check until it returns nil. It gives up when ctx ends, or after
// five minutes.
func Await(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w (last attempt: %w)", context.Cause(ctx), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Probe returns an error unless a GET of url is answered with status 200. It
// does not follow redirects.
func Probe(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", url, response.Status)
	}
	return nil
}
