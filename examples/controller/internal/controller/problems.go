package controller

// The reporting of problems, in the log and as Events.

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// A finding is a problem in a form that is equal in all builds and replicas.
type finding struct {
	severity            ingress.Severity
	code                ingress.Code
	source              ingress.Source
	uid, origin, detail string // uid is empty if the object does not exist
}

func (v *view) finding(p ingress.Problem) finding {
	f := finding{severity: p.Severity, code: p.Code, source: p.Source, origin: p.Origin.Key, detail: p.Reword(optionFlags)}
	if strings.HasPrefix(string(p.Code), "nginx-") {
		f.detail = asController.Replace(f.detail)
	}
	if o := v.read[keyOf(p.Source)]; o != nil {
		f.uid = o.uid
	}
	return f
}

// asController rewords the library's messages, in which a reader of Events would take
// "the controller" for this one, and "the proxy" for another.
var asController = strings.NewReplacer("the controller", "ingress-nginx", "setting is left to the proxy", "setting is not applied")

// isBackground reports whether a code is about an ordinary, correct Ingress. Such problems
// help with a conversion, and here are only notes in the log. Two quirks need the owner's
// attention nevertheless.
func isBackground(code ingress.Code) bool {
	return code.Nature() == ingress.Quirk && code != nginx.CodeHostWide && code != nginx.CodeCanaryTotal
}

func (f finding) String() string {
	return strings.TrimSpace(f.source.String()+" "+f.origin) + ": " + f.detail
}

// optionFlags words the library's remedies for the flags that the controller has.
var optionFlags = map[ingress.Option]string{
	ingress.OptionEnforce:     "with -enforce-limits", // guards are always enforced
	ingress.OptionStrict:      "-strict",
	ingress.OptionCompat:      "Compat mode, without -strict",
	ingress.OptionDropIn:      "with -drop-in",
	ingress.OptionClasses:     "with -ingress-class",
	ingress.OptionConfigMap:   "with -configmap",
	ingress.OptionRouteBudget: "with -route-budget, or the chart's routeBudget",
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
				f := v.finding(p)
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
	if f.severity == ingress.Note && f.source.Kind == configMaps.name {
		level = slog.LevelInfo // there are few, and they concern every route
	} else if f.severity == ingress.Note {
		level = slog.LevelDebug
	}
	c.Logger.Log(ctx, level, "problem", "severity", f.severity, "code", f.code, "detail", f)
	return nil
}

// writeEvent creates the Event for a problem. Its name follows from the problem, so
// the API server rejects a repetition by a later leader.
func (c *controller) writeEvent(ctx context.Context, f finding) error {
	k := keyOf(f.source)
	if o := c.store.get(k); o == nil || o.uid != f.uid || f.severity == ingress.Note && isBackground(f.code) {
		return nil
	}
	hash, now := sha256.Sum256([]byte(f.String())), metav1.Now()
	event := &corev1.Event{
		Name: fmt.Sprintf("%s.%x", f.uid, hash[:8]),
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

// renewEvents creates the Events of errors again after they have expired, until ctx ends.
// It tries one a second, which is enough for thousands within an Event's usual hour.
func (c *controller) renewEvents(ctx context.Context) {
	for sleep(ctx, 2*retryInterval) {
		current, builds := c.errorFindings(), c.builds()
		for f := range current {
			if n := c.builds(); n != builds {
				current, builds = c.errorFindings(), n
			}
			if !current[f] {
				continue
			}
			if err := c.writeEvent(ctx, f); err != nil {
				c.Logger.Debug("cannot renew an Event", "error", err)
			}
			if !sleep(ctx, time.Second) {
				return
			}
		}
	}
}

func (c *controller) errorFindings() map[finding]bool {
	set := make(map[finding]bool)
	for _, v := range c.views() {
		for _, p := range v.problems {
			if p.Severity == ingress.Error {
				set[v.finding(p)] = true
			}
		}
	}
	return set
}

// hintAtClasses returns a pass that logs each class whose Ingresses are not served, once.
func (c *controller) hintAtClasses() func(context.Context) error {
	var logged map[string]bool
	return func(context.Context) error {
		b, found := c.ingressBuild.Load(), make(map[string]bool)
		for _, o := range c.store.list(ingresses) {
			class := cmp.Or(o.class, b.defaultClass)
			if _, served := c.IngressClasses[class]; served || b.hasClass(o) || found[class] {
				continue
			}
			found[class] = true
			switch {
			case logged[class]:
			case class == "":
				c.Logger.Info("Ingresses without a class are not served: to serve them, add -default-class", "example", o.key)
			default:
				c.Logger.Info("Ingresses of another class are not served: to serve them, add -ingress-class", "class", class, "example", o.key)
			}
		}
		logged = found
		return nil
	}
}

// explainConfigMaps says why the ConfigMaps that a build has asked for seem to be missing,
// if the reason is that they are not watched.
func (c *controller) explainConfigMaps(v *view) {
	err := c.denied(otherConfigMaps)
	if c.scopes(otherConfigMaps) == nil {
		err = errors.New("reading it needs the flag -ca-configmaps")
	}
	for i := 0; i < len(v.problems) && err != nil && v.missesConfigMap; i++ {
		if p := &v.problems[i]; p.Code != codeConfigMap && p.Missing.Kind == configMaps.name {
			p.Detail += fmt.Sprintf(" (%v)", err)
		}
	}
}
