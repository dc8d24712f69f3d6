package gateway

// Writing timeouts, CORS and mirrors, and reporting the settings that an HTTPRoute lacks.

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// timeouts returns nil if the entry has none that the API can express.
func (d *draft) timeouts() *Timeouts {
	if slices.Contains(d.Defaults, ingress.SettingTimeouts) {
		return nil
	}
	t := d.Timeouts
	idle := max(t.Read, t.Write)
	if t.Read < 0 || t.Write < 0 {
		idle = ingress.NoTimeout
	}
	switch {
	case idle == 0:
	case t.Request != 0 || t.Read == 0:
		d.warn(CodeElsewhere, "an HTTPRoute has no idle timeouts: use a policy of the implementation")
	default:
		t.Request = idle
		d.warn(CodeApproximate, "the idle timeout becomes a limit of %s for the whole request: raise it for downloads and streams", formatDuration(idle))
	}
	if t.Request > 0 && t.Attempt > t.Request { // the API rejects this, and it has no effect
		t.Attempt = t.Request
	}
	if t.Request == 0 && t.Attempt == 0 {
		return nil
	}
	return &Timeouts{Request: formatDuration(t.Request), BackendRequest: formatDuration(t.Attempt)}
}

// formatDuration rounds up to milliseconds. The API allows five digits for each unit.
func formatDuration(d time.Duration) (text string) {
	if d < 0 {
		return "0s"
	}
	d = min(d, 99_999*time.Hour) + time.Millisecond - 1
	for i, unit := range []time.Duration{time.Hour, time.Minute, time.Second, time.Millisecond} {
		if d >= unit {
			text += fmt.Sprintf("%d%s", d/unit, []string{"h", "m", "s", "ms"}[i])
		}
		d %= unit
	}
	return text
}

func (d *draft) corsFilter() []Filter {
	from := d.CORS
	if from == nil {
		return nil
	}
	c := &CORS{
		AllowOrigins: corsList(strings.Join(from.AllowOrigins, ",")), AllowMethods: corsList(strings.ToUpper(from.AllowMethods)),
		AllowHeaders: corsList(from.AllowHeaders), ExposeHeaders: corsList(from.ExposeHeaders),
		AllowCredentials: from.AllowCredentials, MaxAge: from.MaxAge,
	}
	c.AllowOrigins = slices.DeleteFunc(c.AllowOrigins, func(origin string) bool {
		invalid := origin != "*" && checkOrigin(origin) != nil
		if invalid {
			d.warn(CodeElsewhere, "the CORS filter cannot allow origin %.64q: use a policy of the implementation", origin)
		}
		return invalid
	})
	switch {
	case from.Reflect || !c.AllowCredentials:
	case slices.Contains(c.AllowOrigins, "*"):
		// Browsers refuse credentials with "*". The filter would echo the origin, and
		// so grant them to every site.
		c.AllowCredentials = false
	case slices.Contains(c.AllowMethods, "*"), slices.Contains(c.AllowHeaders, "*"):
		d.warn(CodeApproximate, `a "*" in the CORS methods or headers now applies to requests with credentials too`)
	}
	if c.MaxAge < 0 {
		c.MaxAge = 1
		d.warn(CodeApproximate, "browsers may cache a CORS preflight for one second, the API's minimum")
	}
	if field, err := c.check(); err != nil {
		d.warn(CodeElsewhere, "the CORS policy is left out: %s: %v", field[1:], err)
		return nil
	}
	if from.SingleLabel && slices.ContainsFunc(c.AllowOrigins, func(origin string) bool { return strings.Contains(origin, "*.") }) {
		d.warn(CodeApproximate, "a wildcard in a CORS origin now matches names of any depth instead of one label")
	}
	if from.PreflightStatus == 0 {
		d.warn(CodeApproximate, "the Gateway answers CORS preflights instead of forwarding them")
	}
	if len(from.AllowOriginPatterns) > 0 {
		d.warn(CodeElsewhere, "the CORS filter cannot match origins by regular expression: list them in allowOrigins")
	}
	return []Filter{{Type: filterCORS, CORS: c}}
}

// corsList splits a list into distinct items. A "*" replaces all others.
func corsList(text string) (items []string) {
	seen := make(map[string]bool)
	for item := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		if !seen[item] {
			items, seen[item] = append(items, item), true
		}
	}
	if seen["*"] {
		return []string{"*"}
	}
	return items
}

func (d *draft) mirrorFilters() (list []Filter) {
	for _, m := range d.Mirrors {
		ref, err := reference(&m.Backend)
		isLocalService := err == nil && !m.Backend.Invalid && m.Backend.Service.Namespace == d.namespace()
		changesRequest := m.Host != "" || m.Target != "" || m.NoBody
		if !isLocalService || changesRequest {
			d.warn(CodeElsewhere, "a mirror is left out, because it changes the request or is not a Service of this namespace: write its RequestMirror by hand")
			continue
		}
		d.reportBackendSettings(&m.Backend)
		to := &RequestMirror{BackendRef: BackendRef{Name: ref.Name, Port: ref.Port}}
		if m.Percent < 100 {
			to.Fraction = &Fraction{Numerator: int(math.Round(m.Percent * 10_000)), Denominator: new(1_000_000)}
		}
		list = append(list, Filter{Type: filterMirror, RequestMirror: to})
	}
	return list
}

// needsNothing reports whether nobody has asked for s, or a Gateway does it anyway.
func needsNothing(s ingress.Setting) bool { return s.Default || s.Name == ingress.SettingVerbatim }

// reportSettings warns about the settings that the rule does not have, because the
// standard channel of the API has no field for them.
func (d *draft) reportSettings() {
	for _, s := range slices.DeleteFunc(d.Settings(), needsNothing) {
		what, where := "express the "+s.Name+" "+strconv.Quote(s.Text), "a policy of the implementation"
		switch s.Name {
		case ingress.SettingRequestHeaders, ingress.SettingResponseHeaders, ingress.SettingCORS, ingress.SettingMirrors:
			continue
		case ingress.SettingPolicy:
			if d.isClosed() {
				continue
			}
		case ingress.SettingTimeouts:
			what = "set a connect timeout"
			if d.Timeouts.Connect == 0 {
				continue
			}
		case ingress.SettingBodyLimit:
			what = "limit the body size"
			if d.MaxBodySize < 0 {
				what = "lift the limit on the body size"
			}
		case ingress.SettingReverseMapping:
			what = "reverse-map Location and Set-Cookie"
		case ingress.SettingFixedResponse:
			what, where = "send the fixed response "+strconv.Itoa(d.Response.Status)+", so the rule answers 500", "a filter of the implementation"
		case ingress.SettingHSTS:
			what, where = "send HSTS over https alone", "a ResponseHeaderModifier on the routes of the https listener"
		case ingress.SettingRetries:
			what, where = "configure retries", "the field retry, which was experimental until Gateway API 1.7"
		case ingress.SettingAffinity:
			what, where = "keep a client on one endpoint", "the experimental field sessionPersistence"
		}
		d.warn(CodeElsewhere, "an HTTPRoute cannot %s: use %s", what, where)
	}
}

// reportBackendSettings is like reportSettings for a backend.
func (d *draft) reportBackendSettings(b *ingress.Backend) {
	for _, s := range slices.DeleteFunc(b.Settings(), needsNothing) {
		switch s.Name {
		case ingress.SettingRequestHeaders, ingress.SettingResponseHeaders:
		case ingress.SettingUpstreamTLS:
			d.warn(CodeElsewhere, "Service %.64s is reached over TLS: write a BackendTLSPolicy", b.Service.Name)
		case ingress.SettingProtocol:
			d.warn(CodeElsewhere, "Service %.64s expects HTTP/2: set appProtocol on its port, such as kubernetes.io/h2c", b.Service.Name)
		default:
			d.warn(CodeElsewhere, "an HTTPRoute cannot express the %s of Service %.64s: use a policy of the implementation", s.Name, b.Service.Name)
		}
	}
}

// closeGuarded returns e, or a closed copy if e must not be served without a setting.
func (w *writer) closeGuarded(e *ingress.Entry) *ingress.Entry {
	for _, s := range e.Settings() {
		if s.Required && !e.IsClosed() {
			w.Source, e = e.Source, new(*e)
			w.Error(ingress.CodeUnenforced, rewrite.Origin{}, "an HTTPRoute cannot express the %s %q, so the rule answers 500: use a policy of the implementation, and then add the backends", s.Name, s.Text)
			e.Close(ingress.CodeUnenforced)
		}
	}
	return e
}
