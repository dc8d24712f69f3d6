package gateway

// Writing timeouts and CORS, and reporting the settings that an HTTPRoute lacks.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// timeouts returns nil if the entry has none that the API can express.
func (d *draft) timeouts() *Timeouts {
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
	for _, item := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		if !seen[item] {
			items, seen[item] = append(items, item), true
		}
	}
	if seen["*"] {
		return []string{"*"}
	}
	return items
}

// reportSettings warns about what the standard channel of the API has no field for.
func (d *draft) reportSettings() {
	for _, s := range []struct {
		used        bool
		what, where string
	}{
		{d.MaxBodySize > 0, "limit the body size", ""},
		{d.MaxBodySize < 0, "lift the limit on the body size", ""},
		{len(d.Back) > 0, "reverse-map Location and Set-Cookie", ""},
		{d.Timeouts.Connect != 0, "set a connect timeout", ""},
		{d.Retry != nil, "configure retries", "the experimental field retry"},
		{d.Affinity != nil, "keep a client on one endpoint", "the experimental field sessionPersistence"},
	} {
		if s.used {
			d.warn(CodeElsewhere, "an HTTPRoute cannot %s: use %s", s.what, cmp.Or(s.where, "a policy of the implementation"))
		}
	}
	//lint:ignore SA1019 dropping them has to be reported
	if len(d.ExtraDirectives) > 0 {
		d.warn(CodeElsewhere, "extra directives are not converted")
	}
}
