package controller

// The background work: the election, and the reporting of problems.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"hash/maphash"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/readdress/readdress/route/ingress"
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
				LeaseMeta:  metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Service},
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
	if c.ownService() == nil {
		c.Logger.Warn("the Service does not exist, so nothing gets an address: check -namespace and -service", "namespace", c.Namespace, "service", c.Service)
	}
	var wg sync.WaitGroup
	wg.Go(func() { c.follow(ctx, "Services", c.gatewayBuilds.Load, c.writeServices) })
	if !c.NoStatus {
		anyChange := func() uint64 { return c.builds() + c.store.version.Load() }
		wg.Go(func() { c.follow(ctx, "Ingress status", anyChange, c.writeIngressStatus) })
		wg.Go(func() { c.follow(ctx, "Gateway status", anyChange, c.writeGatewayStatus) })
		wg.Go(func() { c.follow(ctx, "Events", c.builds, c.reportOnce(c.writeEvent)) })
	}
	wg.Wait()
}

// follow runs pass whenever version has grown, and again if it fails, until ctx
// ends. A pass compares all that should be with what is, so it needs no queue.
func (c *controller) follow(ctx context.Context, what string, version func() uint64, pass func(context.Context) error) {
	var done uint64
	for sleep(ctx, passInterval) {
		current := version()
		if current == done {
			continue
		}
		if err := pass(ctx); err == nil {
			done = current
		} else if ctx.Err() == nil {
			c.Logger.Warn("cannot write "+what, "error", err)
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

// A finding is a problem in a form that is equal in all builds and replicas.
type finding struct {
	severity            ingress.Severity
	code                ingress.Code
	source              ingress.Source
	uid, origin, detail string // uid is empty if the object does not exist
}

func (f finding) String() string {
	return strings.TrimSpace(f.source.String()+" "+f.origin) + ": " + f.detail
}

// optionFlags words the library's remedies for the flags that the controller has.
var optionFlags = map[ingress.Option]string{
	ingress.OptionEnforce:   "with -enforce-limits", // guards are always enforced
	ingress.OptionStrict:    "-strict",
	ingress.OptionCompat:    "the controller without -strict",
	ingress.OptionClasses:   "with -ingress-class",
	ingress.OptionConfigMap: "with -configmap",
}

// reportOnce returns a pass that reports the problems that are new, worst first.
func (c *controller) reportOnce(report func(context.Context, finding) error) func(context.Context) error {
	seed := maphash.MakeSeed()
	var reported map[uint64]bool // hashes, which keep no text of earlier builds alive
	return func(ctx context.Context) (first error) {
		var fresh []finding
		current := make(map[uint64]bool, len(reported))
		for _, v := range c.views() {
			for _, p := range v.problems {
				f := finding{severity: p.Severity, code: p.Code, source: p.Source, origin: p.Origin.Key, detail: p.Reword(optionFlags)}
				if o := v.read[keyOf(p.Source)]; o != nil {
					f.uid = o.uid
				}
				hash := maphash.Comparable(seed, f)
				if !reported[hash] && !current[hash] {
					fresh = append(fresh, f)
				}
				current[hash] = true
			}
		}
		reported = current
		slices.SortStableFunc(fresh, func(a, b finding) int { return cmp.Compare(a.severity, b.severity) })
		for _, f := range fresh {
			if err := report(ctx, f); err != nil {
				delete(reported, maphash.Comparable(seed, f))
				first = cmp.Or(first, err)
			}
		}
		return first
	}
}

func (c *controller) logProblem(ctx context.Context, f finding) error {
	level := slog.LevelWarn
	if f.severity == ingress.Note {
		level = slog.LevelDebug
	}
	c.Logger.Log(ctx, level, "problem", "severity", f.severity, "code", f.code, "detail", f)
	return nil
}

// writeEvent creates the Event for a problem. Its name follows from the problem, so
// the API server rejects a repetition by a later leader.
func (c *controller) writeEvent(ctx context.Context, f finding) error {
	k := keyOf(f.source)
	if o := c.store.get(k); o == nil || o.uid != f.uid {
		return nil
	}
	hash, now := sha256.Sum256([]byte(f.String())), metav1.Now()
	event := &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("%s.%x", f.uid, hash[:8])},
		InvolvedObject: corev1.ObjectReference{
			APIVersion: k.kind.resource().GroupVersion().String(), Kind: k.kind.name, Namespace: k.namespace, Name: k.name, UID: types.UID(f.uid),
		},
		Type:           corev1.EventTypeWarning,
		Reason:         string(f.code),
		Message:        fmt.Sprintf("%.1024s", f),
		Source:         corev1.EventSource{Component: c.Service},
		FirstTimestamp: now,
		LastTimestamp:  now,
		Count:          1,
	}
	if f.severity == ingress.Note {
		event.Type = corev1.EventTypeNormal
	}
	_, err := c.core.Events(cmp.Or(k.namespace, metav1.NamespaceDefault)).Create(ctx, event, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return nil
	}
	return err
}
