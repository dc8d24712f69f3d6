package controller

// The background work: the election, and the loops that write.

import (
	"cmp"
	"context"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

const (
	passInterval  = 200 * time.Millisecond
	retryInterval = 5 * time.Second
)

// elect competes for the Lease until ctx ends. A replica that loses it only stops
// writing, and competes again.
func (c *controller) elect(ctx context.Context) {
	for ctx.Err() == nil {
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta:  metav1.ObjectMeta{Namespace: c.Namespace, Name: cmp.Or(c.Lease, c.Service)},
				Client:     c.leases,
				LockConfig: resourcelock.ResourceLockConfig{Identity: c.Identity},
			},
			LeaseDuration:   c.LeaseDuration,
			RenewDeadline:   c.LeaseDuration * 2 / 3,
			RetryPeriod:     c.LeaseDuration / 8,
			ReleaseOnCancel: true,
			Callbacks:       leaderelection.LeaderCallbacks{OnStartedLeading: c.lead, OnStoppedLeading: func() {}},
		})
	}
}

// lead writes to the cluster until ctx ends. Each kind of write has its own loop,
// so that a Gateway does not wait for the status of 10,000 Ingresses.
func (c *controller) lead(ctx context.Context) {
	c.metrics.leader.Inc()
	defer c.metrics.leader.Dec()
	if c.ownService() == nil && c.Addresses == nil {
		c.Logger.Warn("the Service does not exist, so nothing gets an address: check -namespace and -service", "namespace", c.Namespace, "service", c.Service)
	}
	var wg sync.WaitGroup
	wg.Go(func() { c.follow(ctx, "Services", c.gatewayBuilds.Load, c.writeServices) })
	if !c.NoStatus {
		wg.Go(func() { c.follow(ctx, "Ingress status", c.anyChange, c.writeIngressStatus) })
		wg.Go(func() { c.follow(ctx, "Gateway status", c.anyChange, c.writeGatewayStatus) })
		wg.Go(func() { c.follow(ctx, "BackendTLSPolicy status", c.anyChange, c.writePolicyStatus) })
		wg.Go(func() { c.renewEvents(ctx) })
		wg.Go(func() { c.follow(ctx, "Events", c.builds, c.reportOnce(c.writeEvent)) })
	}
	wg.Wait()
}

// follow runs pass whenever version has grown, and again if it fails, until ctx
// ends. A pass compares all that should be with what is, so it needs no queue.
func (c *controller) follow(ctx context.Context, what string, version func() uint64, pass func(context.Context) error) {
	var done uint64
	var logged string
	for sleep(ctx, passInterval) {
		current := version()
		if current == done {
			continue
		}
		if err := pass(ctx); err == nil {
			done, logged = current, ""
		} else if ctx.Err() == nil {
			c.metrics.countDenial(err)
			if err.Error() != logged {
				c.Logger.Warn("cannot write "+what, "error", err)
				logged = err.Error()
			}
			sleep(ctx, retryInterval)
		}
	}
}

// sleep waits for d, and reports whether ctx is still live.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
