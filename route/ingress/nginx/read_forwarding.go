package nginx

// This file reads how requests are retried, buffered and spread over endpoints.

import (
	"cmp"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// byDefault records that o has a setting only because the controller has it by default.
func (o *object) byDefault(setting string) { o.defaults = o.globals.extend(o.defaults, setting) }

func readRetry(o *object, _ value) {
	o.Retry = o.NextUpstream()
	if o.Retry == nil && o.forwardingDefaults {
		o.Retry = o.globals.retry
		o.byDefault(ingress.SettingRetries)
	}
}

func readBuffering(o *object, v value) {
	o.buffer = v.Bool() && (v.Set || o.forwardingDefaults) && o.protocol != ingress.GRPC
	if o.buffer && !v.Set {
		o.byDefault(ingress.SettingRequestBuffering)
	}
}

func readLoadBalance(o *object, v value) {
	if v.Text == "ewma" {
		o.balance = &ingress.Balance{LeastRequest: true}
	}
}

func readHashBy(o *object, v value) {
	if v.Text == "" {
		return
	}
	// Variables that are constant for a path do not change which requests belong together.
	key, _ := expandVariables(strings.ReplaceAll(v.Text, "binary_remote_addr", "remote_addr"), new(ingress.PathRule))
	b := &ingress.Balance{Key: cmp.Or(key, "-")}
	if o.Get("upstream-hash-by-subset").Bool() {
		b.Subset = cmp.Or(o.Get("upstream-hash-by-subset-size").Int, 3)
	}
	if err := b.Validate(); err != nil {
		o.Fail(class.Split, CodeVariable, v.Origin(), "%v", err)
		return
	}
	o.balance = b
}

func readAffinity(o *object, v value) {
	if v.Text != "cookie" {
		o.Warn(CodeValue, v.Origin(), "%.64q is not a kind of affinity and is ignored: write cookie", v.Text)
		return
	}
	get := func(option string) value { return o.Get("session-cookie-" + option) }
	a := ingress.Affinity{
		Cookie: get("name").Text, Path: get("path").Text, Domain: get("domain").Text,
		MaxAge: time.Duration(cmp.Or(get("max-age").Int, get("expires").Int)) * time.Second,
		Secure: get("secure").Bool(), HTTPOnly: true, SameSite: get("samesite").Text,
	}
	if o.forwardingDefaults {
		a.Expires, a.SecureOverTLS = time.Duration(get("expires").Int)*time.Second, true
	}
	o.Affinity = o.Sticky(v.Origin(), a)
}

// forward gives e the settings of the requests that o's paths forward.
func (o *object) forward(e *ingress.Entry) {
	o.CopyTo(e)
	e.ErrorPages, e.Mirrors = o.errorPages, o.mirrors
	e.Verbatim, e.BufferRequest, e.Defaults = o.verbatim, o.buffer, o.defaults
}
