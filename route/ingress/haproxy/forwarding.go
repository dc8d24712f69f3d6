package haproxy

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

var (
	units = dialect.Units{
		"":   time.Millisecond,
		"us": time.Microsecond,
		"ms": time.Millisecond,
		"s":  time.Second,
		"m":  time.Minute,
		"h":  time.Hour,
		"d":  24 * time.Hour,
	}

	techTimeout      = dialect.Duration("time", wantTime, parseTimeout)
	communityTimeout = dialect.Duration("time", wantTime, func(s string) (time.Duration, bool) {
		d, ok := parseTimeout(s)
		return d, ok && s[len(s)-1] > '9' // the unit is required
	})
	techMaxAge = &dialect.Type{Name: "time", Want: wantTime, Parse: func(s string) (int, bool) {
		d, ok := units.Parse(s)
		return int(min(d/time.Second, math.MaxInt32)), ok
	}}
)

const wantTime = "an integer with ms, s, m, h or d"

// parseTimeout parses a time, of which 0 is unlimited to HAProxy.
func parseTimeout(s string) (time.Duration, bool) {
	d, ok := units.Parse(s)
	return cmp.Or(d, ingress.NoTimeout), ok
}

// readServerTimeout sets a limit on inactivity in either direction.
func readServerTimeout(r *reader, v dialect.Value) {
	r.Timeouts.Read, r.Timeouts.Write = v.Duration(), v.Duration()
}

var protocols = map[string]ingress.Protocol{"h2": ingress.HTTP2, "h2-ssl": ingress.HTTP2, "grpc": ingress.GRPC, "grpcs": ingress.GRPC}

func readServerProto(r *reader, v dialect.Value) {
	r.protocol = cmp.Or(protocols[v.Text], ingress.HTTP1)
}

func readPersistence(r *reader, v dialect.Value) {
	name, _, _ := strings.Cut(v.Text, " ")
	r.Affinity = r.Sticky(v.Origin(), ingress.Affinity{Cookie: name, Path: "/"})
}

// exactPersistence requires a name without options, and that the other kind of cookie does not replace it.
func exactPersistence(v dialect.Value, other func(string) string) bool {
	return !strings.Contains(v.Text, " ") && other("cookie-persistence-no-dynamic") == ""
}

func readTechCORS(r *reader, enable dialect.Value) {
	if !enable.Bool() {
		return
	}
	r.CORS = r.NewCORS(r.Get)
	r.CORS.AllowMethods = strings.ToUpper(r.CORS.AllowMethods)
	if origin := r.Get("cors-allow-origin"); origin.Text == "*" {
		r.CORS.AllowOrigins = []string{"*"}
	} else {
		r.Allow(r.CORS, dialect.AllowPattern, origin, " ")
	}
	if !r.Get("cors-respond-to-options").Bool() {
		r.CORS.PreflightStatus = 0
	}
}

func readCommunityCORS(r *reader, enable dialect.Value) {
	r.CORS = nil
	if !enable.Bool() {
		return
	}
	c, origins, patterns := r.NewCORS(r.inherited), r.inherited("cors-allow-origin"), r.inherited("cors-allow-origin-regex")
	r.Allow(c, dialect.AllowOrigin, origins, ",")
	r.Allow(c, dialect.AllowPattern, patterns, " ")
	if patterns.Set && !origins.Set {
		r.Warn(CodeDefect, patterns.Origin(), "the controller admits every origin unless cors-allow-origin is set too, while only these are admitted here: set it")
	}
	if patterns.Set || origins.Text != "*" { // a "*" counts only on its own
		c.AllowOrigins = slices.DeleteFunc(c.AllowOrigins, func(origin string) bool { return origin == "*" })
	}
	c.Reflect, r.CORS = true, c
}

func readAffinity(r *reader, v dialect.Value) {
	keywords := strings.Fields(r.inherited("session-cookie-keywords").Text)
	a := ingress.Affinity{
		Cookie: r.inherited("session-cookie-name").Text, Path: "/", Domain: r.inherited("session-cookie-domain").Text,
		Secure: slices.Contains(keywords, "secure"), HTTPOnly: slices.Contains(keywords, "httponly"),
	}
	if r.inherited("session-cookie-same-site").Bool() {
		a.SameSite, a.Secure = "None", true
	}
	r.Affinity = r.Sticky(v.Origin(), a)
	if strategy := r.inherited("session-cookie-strategy"); strategy.Text != "insert" {
		// A cookie of the same name would overwrite the application's session.
		r.Affinity = nil
		r.Warn(CodeNotTranslated, strategy.Origin(), "changing the application's own cookie is unsupported, so affinity is not applied: write insert")
	}
}

// exactCookie is for the options of affinity, which is applied only with the strategy insert.
func exactCookie(_ dialect.Value, other func(string) string) bool {
	return other("session-cookie-strategy") == "insert"
}

// exactKeywords requires the keywords that no entry shows to be those of the default.
func exactKeywords(v dialect.Value, other func(string) string) bool {
	hidden := slices.DeleteFunc(strings.Fields(v.Text), func(word string) bool { return word == "secure" || word == "httponly" })
	slices.Sort(hidden)
	return slices.Equal(hidden, []string{"indirect", "nocache"}) && exactCookie(v, other)
}

// inherited is like Get, but a Service that lacks the annotation has its Ingress's.
func (r *reader) inherited(name string) dialect.Value {
	if r.parent != nil && !r.has(func(own string) bool { return own == name }) {
		return r.parent.Get(name)
	}
	return r.Get(name)
}

func (r *reader) has(match func(name string) bool) bool {
	return slices.ContainsFunc(slices.Collect(r.All()), func(v dialect.Value) bool { return match(v.Name) })
}

// reread reads an annotation of the Ingress again if a Service sets only its
// options, whose names begin with prefix.
func (r *reader) reread(name, prefix string, read func(*reader, dialect.Value)) {
	if v := r.parent.Get(name); v.Set && v == r.inherited(name) && r.has(func(own string) bool { return strings.HasPrefix(own, prefix) }) {
		read(r, v)
	}
}
