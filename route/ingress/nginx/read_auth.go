package nginx

// This file reads the headers and the cache of external authentication.

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress/internal/authurl"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
	"github.com/readdress/readdress/route/ingress/policy"
)

// readAuthHeaders reads auth-proxy-set-headers and auth-snippet.
func (o *object) readAuthHeaders(p *policyReader, access *policy.Access) {
	x := access.External
	set := func(name, text string) {
		if text == "" && token.IsFraming(name) {
			return // the service never gets those
		}
		if x.SetHeaders == nil {
			x.SetHeaders = make(map[string]string)
		}
		x.SetHeaders[name] = text
	}
	if v := p.Option("auth-proxy-set-headers"); v.Set {
		data, err := o.headerMap(v.Text, o.AnyNamespace)
		if err != nil {
			p.Refuse(v.Origin(), "%w", err)
		}
		for name, text := range data {
			set(name, strings.TrimSpace(text))
		}
		p.Check(v, access)
	}
	v := p.Option("auth-snippet")
	if !v.Set || !strings.HasPrefix(v.Key, dialect.ConfigPrefix) && o.gatesSnippets() && !o.allowsSnippets() {
		return
	}
	list, bad := snippet.Nginx(v.Raw)
	if bad >= 0 {
		p.Refuse(dialect.Advance(v.Origin(), bad), "the snippet is malformed here: check its semicolons, quotes and braces")
	}
	for _, d := range list {
		if d.Name == "proxy_set_header" && len(d.Args) == 2 && d.Block == "" {
			set(d.Args[0], d.Args[1])
		} else if d.Name == "set" || d.Block != "" || strings.Contains(d.Name, "cache") || snippet.NginxClass(d) != class.Harmless {
			p.Decline(dialect.Advance(v.Origin(), d.Offset), "%s is unsupported here, and the service may decide differently without it: "+
				"get the same effect in the service or from annotations, and leave only proxy_set_header here", d)
		}
	}
	p.Check(v, access)
}

var timeUnits = dialect.Units{
	"ms": time.Millisecond,
	"s":  time.Second,
	"m":  time.Minute,
	"h":  time.Hour,
	"d":  day,
	"w":  7 * day,
	"M":  30 * day,
	"y":  365 * day,
}

const day = 24 * time.Hour

// readAuthCache reads auth-cache-key and auth-cache-duration. Asking the service each
// time is always safe, so a value that cannot be used only turns the cache off.
func (o *object) readAuthCache(p *policyReader, x *policy.ExternalAuth) {
	key, durations := p.Option("auth-cache-key"), p.Option("auth-cache-duration")
	if !key.Set {
		return
	}
	if _, err := authurl.ParseText(key.Text); err != nil {
		o.Warn(CodeVariable, key.Origin(), "%v; no answer is cached", err)
		return
	}
	seconds := make(map[int]int)
	for item := range strings.SplitSeq(cmp.Or(durations.Text, "200 202 401 5m"), ",") {
		var statuses []int
		var lifetime time.Duration
		for word := range strings.FieldsSeq(item) {
			if d, ok := timeUnits.Parse(word); ok {
				lifetime = min(lifetime+min(d, timeUnits["y"]), timeUnits["y"])
			} else if status, _ := strconv.Atoi(word); status >= 100 && status <= 599 && lifetime == 0 {
				statuses = append(statuses, status)
			} else {
				o.Warn(CodeValue, durations.Origin(), "%.64q is not valid, so no answer is cached: write statuses and a time, such as 200 401 5m", item)
				return
			}
		}
		if statuses == nil {
			statuses = []int{200}
		}
		for _, status := range statuses {
			if _, ok := seconds[status]; !ok && strings.TrimSpace(item) != "" {
				seconds[status] = int(lifetime / time.Second)
			}
		}
	}
	x.CacheKey, x.CacheSeconds = key.Text, seconds
}
