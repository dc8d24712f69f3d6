package nginx

// This file reads the annotations that give some requests to a second backend.

import (
	"math/bits"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func readCanary(o *object, enable value) {
	if !enable.Bool() {
		o.checkNoCanary()
		return
	}
	c := &canary{
		header:  o.canaryName("canary-by-header"),
		value:   o.canaryText("canary-by-header-value", basicText+" "),
		pattern: o.canaryText("canary-by-header-pattern", regexText),
		cookie:  o.canaryName("canary-by-cookie"),
	}
	o.canary = c
	if o.canaryHeaderSpellings && strings.ContainsAny(c.header, "_-") {
		// nginx has one variable for both spellings, and by default drops the second.
		c.header = strings.ReplaceAll(c.header, "_", "-")
		if o.Get("enable-underscores-in-headers").Bool() {
			c.underscored = strings.ReplaceAll(c.header, "-", "_")
		}
	}
	if header := o.Get("canary-by-header"); !header.Set && (c.value != "" || c.pattern != "") {
		o.Warn(CodeNoEffect, header.Origin(), "canary-by-header-value and canary-by-header-pattern need a header: set canary-by-header")
	}
	if pattern := o.Get("canary-by-header-pattern"); c.pattern != "" && c.value != "" {
		o.Warn(CodeNoEffect, pattern.Origin(), "canary-by-header-value takes precedence: remove this annotation")
	} else if c.pattern != "" && c.header != "" {
		c.pattern = `(?s:.*?)(?:` + c.pattern + `)(?s:.*)`
		if _, err := regex.ParsePCRE(pattern.Text); err != nil {
			o.Fail(class.Route, CodeRegex, pattern.At(err.Offset), "%v", err.WithoutAdvice())
		} else if faults := judge.Route(route.Pattern{}, c.byHeader(route.Matches, c.pattern), o.cluster); faults != nil {
			o.Fail(class.Route, CodeRegex, pattern.Origin(), "%v", faults[0].Err)
		}
	}
	c.weight, c.total = o.canaryWeight()
	behavior := o.Get("affinity-canary-behavior")
	c.legacy = behavior.Text == "legacy"
	if c.legacy && c.weight > 0 {
		o.Warn(CodeRefused, behavior.Origin(), "clients that the weight gives to the canary keep their affinity here: remove this annotation, or select them by a header or cookie")
	}
	readLoadBalance(o, o.Get("load-balance"))
	readHashBy(o, o.Get("upstream-hash-by"))
}

// checkNoCanary reports the first canary option of an Ingress that is no canary.
func (o *object) checkNoCanary() {
	for v := range o.All() {
		switch {
		case !strings.HasPrefix(v.Name, "canary-"):
			continue
		case o.servesUnmarkedCanary:
			o.Error(CodeCanaryOff, v.Origin(), `the canary is configured but not enabled, so this is an ordinary Ingress: add canary: "true"`)
		default:
			o.Fail(class.Route, CodeCanaryOff, v.Origin(), `the canary is configured but not enabled: add canary: "true"`)
		}
		return
	}
}

// canaryText returns the text of an option, or "" if it is invalid.
func (o *object) canaryText(name string, set charset) string {
	if v := o.Get(name); o.accepts(v, set) {
		return v.Text
	}
	return ""
}

// canaryName is canaryText for the name of a header or a cookie.
func (o *object) canaryName(name string) string {
	text := o.canaryText(name, basicText+" ")
	if text != "" && !token.Is(text) {
		o.Error(CodeValue, o.Get(name).Origin(), "%.64q is not a valid name, so it selects no requests: use letters, digits and hyphens", text)
		return ""
	}
	return text
}

func (o *object) canaryWeight() (weight, total int) {
	w, t := o.Get("canary-weight"), o.Get("canary-weight-total")
	total = 100
	switch {
	case t.Int <= 0:
		o.Warn(CodeCanaryTotal, t.Origin(), "%d is not positive, so the total is 100", t.Int)
	case t.Int < o.minCanaryTotal:
		o.Warn(CodeCanaryTotal, t.Origin(), "the controller raises the total to 100; in Strict mode it is %d", t.Int)
	default:
		total = t.Int
	}
	weight = min(max(w.Int, 0), total)
	if weight != w.Int {
		o.Warn(CodeCanaryWeight, w.Origin(), "%d is not between 0 and %d, so %d is used", w.Int, total, weight)
	}
	if total <= ingress.MaxWeight {
		return weight, total
	}
	o.Warn(CodeCanaryTotal, t.Origin(), "%d is more than %d, so the weight and the total are scaled down", total, ingress.MaxWeight)
	high, low := bits.Mul64(uint64(weight), ingress.MaxWeight)
	scaled, _ := bits.Div64(high, low, uint64(total)) // cannot overflow, as weight <= total
	return int(scaled), ingress.MaxWeight
}

func (c *canary) byHeader(test route.Test, text string) route.Conditions {
	return route.Conditions{Headers: []route.Condition{{Name: c.header, Test: test, Value: text}}}
}

func (c *canary) byCookie(text string) route.Conditions {
	return route.Conditions{Cookies: []route.Condition{{Name: c.cookie, Value: text}}}
}
