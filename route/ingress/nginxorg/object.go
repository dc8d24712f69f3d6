package nginxorg

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

type value = dialect.Value

// An object is an Ingress with the values of its annotations.
type object struct {
	dialect.Reader[*object]
	inherited
	opts    *Options
	cluster *ingress.Cluster
	in      *ingress.Ingress
	paths   []ingress.PathRule
	slashes []ingress.Entry // the redirects that add a final slash
	hasTLS  func(host string) bool

	role, pathRegex string
	target          value
	services        map[string]*service
	added           block // add-header

	// The remaining fields configure the host, so they are read from master.
	master                         *object // the object itself, unless it is a minion
	global, server                 block
	status                         int    // of redirects to https
	port                           string // of ssl-redirect
	sslRedirect, forwardedRedirect value
	appRoot                        *ingress.Redirect
	hsts                           string
	behindProxy                    bool
}

// inherited is what a minion takes from its master unless it has its own.
type inherited struct {
	dialect.Forwarding
	bodySize int64
	verbatim ingress.Verbatim
	back     []rewrite.Mapping
	location block
	request  block // proxy-set-headers
}

// A block is the effect of the directives in one context of an nginx configuration.
type block struct {
	request, added, hidden []ingress.HeaderOp
	outcome                class.Outcome
}

// blockOutcome returns the outcome of the directives that apply to o's paths.
func (o *object) blockOutcome() class.Outcome {
	return max(o.location.outcome, o.request.outcome, o.master.server.outcome)
}

// A service has the settings for the paths that lead to one Service.
type service struct {
	tls       bool
	protocol  ingress.Protocol
	affinity  *ingress.Affinity
	rewrite   string
	rewriteAt rewrite.Origin
}

// valid reports whether v has the given syntax, and otherwise applies its class.
func (o *object) valid(v value, syntax *regexp.Regexp, want string) bool {
	ok := syntax.MatchString(v.Text)
	if !ok {
		o.Fail(o.classOfInvalid(v), CodeValue, v.Origin(), "%.64q is invalid: write %s", v.Text, want)
	}
	return ok
}

// classOfInvalid returns the class that decides what an invalid value does to the paths.
func (o *object) classOfInvalid(v value) class.Class {
	if o.opts.RefuseLikeController && !strings.HasPrefix(v.Key, dialect.ConfigPrefix) {
		return class.Route
	}
	return v.Class
}

var (
	roleSyntax     = regexp.MustCompile(`^(master|minion)$`)
	regexSyntax    = regexp.MustCompile(`^(case_sensitive|case_insensitive|exact)$`)
	rootSyntax     = regexp.MustCompile(`^/[^/?\s{};$\\#][^\s{};$\\#]*$`)
	targetSyntax   = regexp.MustCompile(`^/([^\s{};$]|\$[1-9])*$`)
	rewritesSyntax = regexp.MustCompile(`^(\s*serviceName=[\w-]+ rewrite=/[^\s{};$=]*\s*(;|$))+$`)
	stickySyntax   = regexp.MustCompile(`^(\s*serviceName=[\w-]+ +[\w.-]+( [^;$]*)?(;|$))+$`)
	portsSyntax    = regexp.MustCompile(`^[1-9]\d{0,4}(, *\d+)*$`)
)

func readRole(o *object, v value) { o.valid(v, roleSyntax, "master or minion") }

func readPathRegex(o *object, v value) {
	o.valid(v, regexSyntax, "case_sensitive, case_insensitive or exact")
	o.pathRegex = v.Text
}

func (o *object) hasRegex() bool { return o.pathRegex != "" && o.pathRegex != "exact" }

// service returns the settings of a Service that v names.
func (o *object) service(v value, at rewrite.Origin, name string) *service {
	name = strings.TrimPrefix(name, "serviceName=")
	if o.services[name] == nil {
		o.Fail(o.classOfInvalid(v), CodeValue, at, "this Ingress has no Service %.64q, so the controller rejects it: correct the name", name)
		return new(service)
	}
	return o.services[name]
}

// eachService returns the function for an annotation that lists Services.
func eachService(set func(*service)) func(*object, value) {
	return func(o *object, v value) {
		for at, name := range v.Items(",") {
			set(o.service(v, at, name))
		}
	}
}

func readGRPC(o *object, v value) {
	if o.opts.ConfigMap != nil && !o.master.Get("http2").Bool() {
		o.Warn(CodeIgnored, v.Origin(), `this has no effect without HTTP/2: set http2 to "true" in the ConfigMap`).Nature = ingress.NoEffect
		return
	}
	eachService(func(s *service) { s.protocol = ingress.GRPC })(o, v)
}

func readRewrites(o *object, v value) {
	if o.valid(v, rewritesSyntax, "serviceName=NAME rewrite=/PATH, with semicolons between several") {
		for at, item := range v.Items(";") {
			name, to, _ := strings.Cut(item, " rewrite=")
			s := o.service(v, at, name)
			s.rewrite, s.rewriteAt = to, at
		}
	}
}

func readTarget(o *object, v value) {
	if o.Get("rewrites").Set {
		o.Warn(CodeIgnored, v.Origin(), "this has no effect next to nginx.org/rewrites: remove this annotation").Nature = ingress.NoEffect
	} else if o.valid(v, targetSyntax, "a path whose only variables are $1 to $9") {
		o.target = v
	}
}

func readAppRoot(o *object, v value) {
	if o.valid(v, rootSyntax, "a path such as /app") {
		o.appRoot = &ingress.Redirect{Status: 302, Rules: []rewrite.Rule{{Action: rewrite.RewritePath("^/", v.Text+"?"), Origin: v.Origin()}}}
	}
}

func readPorts(o *object, v value) {
	usual, secure := "80", v.Name == "listen-ports-ssl"
	if secure {
		usual = "443"
	}
	if v.Text != usual && o.valid(v, portsSyntax, "port numbers with commas between them") {
		o.Warn(CodeUnsupported, v.Origin(), "the paths are served on all ports of the proxy: configure its listeners")
		if secure {
			o.port, _, _ = strings.Cut(v.Text, ",")
		}
	}
}

func readBodySize(o *object, v value) {
	if size, err := ingress.ParseSize(v.Text); err != nil {
		o.Error(CodeValue, v.Origin(), "%v", err)
	} else {
		o.bodySize = cmp.Or(size, -1) // 0 is unlimited in nginx
	}
}

const day = 24 * time.Hour

var (
	units = dialect.Units{
		"ms": time.Millisecond,
		"":   time.Second,
		"s":  time.Second,
		"m":  time.Minute,
		"h":  time.Hour,
		"d":  day,
		"w":  7 * day,
		"M":  30 * day,
		"y":  365 * day,
	}
	timePart = regexp.MustCompile(`\d+[a-zM]*|\S`)
	duration = dialect.Duration("duration", "a time such as 30s or 1m30s", parseTime)
)

func parseTime(text string) (sum time.Duration, ok bool) {
	for _, part := range timePart.FindAllString(text, -1) {
		d, ok := units.Parse(part)
		sum += d
		if !ok || sum < 0 {
			return 0, false
		}
	}
	return sum, text != ""
}

func readSticky(o *object, v value) {
	if !o.valid(v, stickySyntax, "serviceName=NAME COOKIE and options such as expires=1h, with semicolons between several") {
		return
	}
	for at, item := range v.Items(";") {
		words, options := strings.Fields(item), make(map[string]string)
		for _, word := range words[2:] {
			name, text, _ := strings.Cut(word, "=")
			options[name] = cmp.Or(text, "on")
		}
		age, ok := parseTime(strings.Replace(cmp.Or(options["expires"], "0"), "max", "10y", 1))
		if !ok {
			o.Fail(v.Class, CodeValue, at, "expires is invalid: write max or %s", duration.Want)
			continue
		}
		o.service(v, at, words[0]).affinity = o.Sticky(at, ingress.Affinity{
			Cookie: words[1], MaxAge: age, Path: options["path"], Domain: options["domain"],
			SameSite: options["samesite"], Secure: options["secure"] != "", HTTPOnly: options["httponly"] != "",
		})
	}
}

// shownSticky matches an option of sticky-cookie-services that an entry shows in full.
var shownSticky = regexp.MustCompile(`^(secure|httponly|(path|domain|samesite)=.+|expires=[1-9].*)$`)

func exactSticky(v value, _ func(string) string) bool {
	for _, item := range v.Items(";") {
		for i, word := range strings.Fields(item) {
			if i >= 2 && !shownSticky.MatchString(word) { // the Service and the cookie come first
				return false
			}
		}
	}
	return true
}

// unlessMerged is for the annotations that are read as a group. A minion takes such a group
// from one Ingress here, so its entries do not show what its master adds to it.
func unlessMerged(exact dialect.Exactness) dialect.Exactness {
	return func(v value, other func(string) string) bool {
		return other("mergeable-ingress-type") != "master" && exact(v, other)
	}
}
