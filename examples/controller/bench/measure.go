package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/readdress/readdress/examples/controller/internal/controller"
	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

type result struct {
	startup time.Duration
	times   []time.Duration // from each change until it was served
	cpu     time.Duration   // for each change, including the requests that wait for it
	memory  uint64          // peak resident bytes
}

// measureIngress starts a proxy and times changes of one Ingress.
func (b *bench) measureIngress(ctx context.Context, p proxy) (r result, err error) {
	addr := testcluster.FreeAddrs(1)[0]
	command, err := p.prepare(ctx, b, addr)
	if err != nil {
		return r, err
	}
	start := time.Now()
	process, err := testcluster.StartProcess(filepath.Join(b.cluster.Dir, "proxy.log"), command[0], command[1:]...)
	if err != nil {
		return r, err
	}
	defer terminate(process)
	served := func(ctx context.Context) error {
		return reaches(ctx, "http://"+addr+b.path(), "external.example", "external")
	}
	if err := process.Await(ctx, served); err != nil {
		return r, err
	}
	r.startup = time.Since(start)

	proc, err := procfs.NewProc(process.Pid())
	if err != nil {
		return r, err
	}
	cpuBefore, err := awaitIdle(proc)
	if err != nil {
		return r, err
	}
	for start = time.Now(); len(r.times) == 0 || len(r.times) < b.changes && time.Since(start) < b.limit; {
		b.revision++
		took, err := timeChange(ctx, b.patchIngress, served)
		if err != nil {
			return r, err
		}
		cpu, err := awaitIdle(proc)
		if err != nil {
			return r, err
		}
		r.times = append(r.times, took)
		r.cpu = (cpu - cpuBefore) / time.Duration(len(r.times))
	}
	status, err := proc.NewStatus()
	r.memory = status.VmHWM
	return r, err
}

func (b *bench) patchIngress(ctx context.Context) error {
	patch := fmt.Appendf(nil, `[{"op": "replace", "path": "/spec/rules/0/http/paths/0/path", "value": %q}]`, b.path())
	_, err := b.cluster.Client.NetworkingV1().Ingresses("default").Patch(ctx, "external", types.JSONPatchType, patch, metav1.PatchOptions{})
	return err
}

// terminate gives the controller time to release its Lease, so that it is the
// leader at the next size too.
func terminate(p *testcluster.Process) {
	p.Signal(syscall.SIGTERM)
	select {
	case <-p.Done():
	case <-time.After(5 * time.Second):
		p.Stop()
	}
}

// measureEndpoints times changes of one Service's endpoints. The controller runs
// in this process, because it needs the test cluster's dialer to reach them.
func (b *bench) measureEndpoints(ctx context.Context) (times []time.Duration, err error) {
	addrs := testcluster.FreeAddrs(3)
	config := controller.Config{
		Kubeconfig: b.kubeconfig, IngressClasses: map[string]string{class: ""}, NoStatus: true,
		HTTP: addrs[0], HTTPS: addrs[1], Admin: addrs[2],
		DialContext: testcluster.Dial, Logger: slog.New(slog.DiscardHandler),
	}
	ctx, cancel := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() {
		stopped <- controller.Run(ctx, config)
		cancel()
	}()
	defer func() {
		cancel()
		err = errors.Join(<-stopped, err)
	}()
	defer b.cluster.SetService(ctx, "default", "rolling") // leaves no endpoint whose port is closed

	err = testcluster.Await(ctx, func(ctx context.Context) error { return testcluster.Probe(ctx, "http://"+config.Admin+"/readyz") })
	if err != nil {
		return nil, err
	}
	before, err := rebuilds(ctx, config.Admin)
	if err != nil {
		return nil, err
	}
	for i := range b.changes {
		pod := testcluster.NewBackend(fmt.Sprint("pod-", i), nil)
		defer pod.Close()
		took, err := timeChange(ctx,
			func(ctx context.Context) error { return b.cluster.SetService(ctx, "default", "rolling", pod) },
			func(ctx context.Context) error {
				return reaches(ctx, "http://"+config.HTTP+"/", "rolling.example", pod.Name)
			})
		if err != nil {
			return nil, err
		}
		times = append(times, took)
	}
	after, err := rebuilds(ctx, config.Admin)
	if err == nil && after != before {
		err = fmt.Errorf("routes were rebuilt: %s became %s", before, after)
	}
	return times, err
}

// rebuilds returns the count of rebuilds of the controller in this process, once
// any that is under way has finished.
func rebuilds(ctx context.Context, admin string) (string, error) {
	self, err := procfs.Self()
	if err != nil {
		return "", err
	}
	if _, err := awaitIdle(self); err != nil {
		return "", err
	}
	metrics, err := get(ctx, "http://"+admin+"/metrics", admin)
	if err != nil {
		return "", err
	}
	line := regexp.MustCompile(`(?m)^readdress_rebuilds_total .*`).Find(metrics)
	if line == nil {
		return "", errors.New("the metric readdress_rebuilds_total is missing")
	}
	return string(line), nil
}

// timeChange returns the time from calling change until served succeeds.
func timeChange(ctx context.Context, change, served func(context.Context) error) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if served(ctx) == nil {
		return 0, errors.New("a change was served before it was made")
	}
	start := time.Now()
	if err := change(ctx); err != nil {
		return 0, err
	}
	for {
		if err := served(ctx); err == nil || ctx.Err() != nil {
			return time.Since(start), err
		}
		// Polling faster would take CPU time from a slow proxy.
		time.Sleep(max(time.Millisecond, time.Since(start)/50))
	}
}

// awaitIdle waits until a process uses at most 5% of a core, but no more than ten
// seconds, and returns the CPU time that it has used so far.
func awaitIdle(proc procfs.Proc) (used time.Duration, err error) {
	const interval = 200 * time.Millisecond
	for range 10 * time.Second / interval {
		stat, err := proc.Stat()
		if err != nil {
			return 0, err
		}
		before := used
		used = time.Duration(stat.CPUTime() * float64(time.Second)).Round(time.Millisecond)
		if before > 0 && used-before <= interval/20 {
			break
		}
		time.Sleep(interval)
	}
	return used, nil
}

// reaches returns an error unless the named backend answers a request.
func reaches(ctx context.Context, url, host, backend string) error {
	body, err := get(ctx, url, host)
	if err != nil {
		return err
	}
	var echo testcluster.Echo
	if json.Unmarshal(body, &echo) != nil || echo.Backend != backend {
		return fmt.Errorf("GET %s: got %q, want an answer from %s", url, body, backend)
	}
	return nil
}

func get(ctx context.Context, url, host string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		return nil, err
	}
	request.Host = host
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}
