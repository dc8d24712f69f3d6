package convert

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// The differences that all routes of a kind share.

// quirks has the remarks on what a controller does to every Ingress alike, and no mode reproduces.
var quirks = map[ingress.Code]string{
	nginx.CodeDropsSlash: "redirects to https and www keep a trailing slash, which ingress-nginx drops",
	nginx.CodeNormalises: "ingress-nginx merges slashes and decodes a path before matching it, which is now up to the new proxy",
	nginx.CodeDecodes:    "a rewritten path keeps escapes such as %2F, which ingress-nginx decodes",
}

func (r *Result) remark(text string) {
	if !slices.Contains(r.Remarks, text) {
		r.Remarks = append(r.Remarks, text)
	}
}

// Remark completes r.Remarks, once the parts have been compared. Run calls it.
func (r *Result) Remark() {
	for _, c := range r.parts {
		for _, p := range c.diff.A.Problems {
			if quirks[p.Code] != "" && (c.opts.Verify || p.Severity == ingress.Warning) {
				r.remark(quirks[p.Code])
			}
		}
		c.remarkDefaults()
		c.remarkTarget()
	}
	r.remarkNginx()
	r.remarkBalancers()
	r.remarkUnread()
	r.Remarks = distinct(r.Remarks)
}

// remarkTarget says what the implementation needs for guards and certificates.
func (c *conversion) remarkTarget() {
	t, output := c.opts.target(), c.diff.B
	if t.version == "" || output.Objects == nil {
		return
	}
	if slices.ContainsFunc(c.diff.A.Sites, func(s *engine.Site) bool { return isProtected(s.Entry) && !isNotFound(s) }) {
		c.result.remark(t.ifGuarded)
	}
	if len(diff.Certificates(output.Objects)) > 0 {
		c.result.remark(t.ifSecure)
	}
}

// remarkNginx names the defaults of ingress-nginx that its dialect applies only with DropIn.
func (r *Result) remarkNginx() {
	if r.parts[0].form == "bfe-data" {
		return
	}
	var settings map[string]string
	if m := r.source.ConfigMaps()["nginx"]; m != nil {
		settings = m.Data
	}
	for _, s := range r.source.Reopened().Sites { // a closed route has lost its limit
		if e := s.Entry; r.source.DialectOf(e.Source.Object()) == "nginx" {
			if e.MaxBodySize == 0 && len(e.Backends) > 0 && !e.IsClosed() {
				r.remark("ingress-nginx limits request bodies to 1 MiB by default, and the output does not: set proxy-body-size to keep a limit")
			}
			if settings["hsts"] != "false" {
				r.remark("ingress-nginx sends Strict-Transport-Security (HSTS) over https by default, and the output does not: have the new proxy send it")
			}
		}
	}
}

// remarkBalancers names what keeps clients from the old controller, since the new proxy has a Service of its own.
func (r *Result) remarkBalancers() {
	for _, b := range unread.RestrictedBalancers(r.source) {
		if b.Ranges != nil {
			const text = "the source ranges of %v (%.256s) are not carried over: set them on the new load balancer, or it is open to all"
			r.remark(fmt.Sprintf(text, b.Service, strings.Join(b.Ranges, ", ")))
		}
		if b.Internal != nil {
			const text = "the internal address of %v (%.256s) is not carried over: make the new load balancer internal, or it may be public"
			r.remark(fmt.Sprintf(text, b.Service, strings.Join(b.Internal, ", ")))
		}
	}
}

// admissionKeys only decide what the old controller reads, so no output needs them.
var admissionKeys = []string{"data.allow-snippet-annotations", "data.annotations-risk-level", "data.strict-validate-path-type", "metadata.name"}

// remarkUnread names the input that no route shows exactly, unless a finding does.
func (r *Result) remarkUnread() {
	const most = 10
	found := make(map[[2]string]bool)
	for _, d := range r.Findings {
		found[[2]string{d.Owner, d.Key}] = true
	}
	var names []string
	for _, c := range r.parts {
		for _, f := range c.diff.Converted.Lost {
			ofRoute := strings.HasPrefix(f.Name, "spec.") && f.Of.Kind != "Middleware" // it has a finding, or is the address
			if !found[[2]string{f.Of.String(), f.Name}] && !f.Derived && !ofRoute && !slices.Contains(admissionKeys, f.Name) {
				names = append(names, fmt.Sprintf("%.128s", f.Name))
			}
		}
	}
	if len(names) > 0 {
		r.remark("readdress does not read these exactly, so the output may lack some of their effect: " + listSome(names, most))
	}
}

// listSome joins the first of the distinct names, and counts the others.
func listSome(names []string, most int) string {
	names = distinct(names)
	if len(names) > most {
		names = append(names[:most], fmt.Sprintf("%d more", len(names)-most))
	}
	return strings.Join(names, ", ")
}

// remarkHTTPS says if the reference, which was loaded with read, has https where the old controller has none.
func (c *conversion) remarkHTTPS(reference *engine.Config, read engine.Options) error {
	mayLack := func(d ingress.Decision) bool { return d.Rewriter == "haproxy" || d.Rewriter == "nginxorg" }
	if !read.Compat || !slices.ContainsFunc(reference.Decisions, mayLack) {
		return nil
	}
	read.AlwaysHTTPS = false
	exact, err := engine.Load(c.set, &read)
	if err != nil {
		return err
	}
	if !slices.EqualFunc(exact.Sites, reference.Sites, func(a, b *engine.Site) bool { return a.Entry.When.Scheme == b.Entry.When.Scheme }) {
		c.result.remark("the old controller has no https for hosts outside spec.tls, but the new routes are not limited to http")
	}
	return nil
}

// remarkDefaults names what the old controller does for all routes without being asked.
func (c *conversion) remarkDefaults() {
	defaults := make(map[string]bool)
	for _, site := range c.diff.A.Sites {
		settings := site.Entry.Settings()
		for i := range site.Entry.Backends {
			settings = append(settings, site.Entry.Backends[i].Settings()...)
		}
		for _, s := range settings {
			if s.Default && s.Name != ingress.SettingVerbatim && c.form != "bfe-data" { // no other proxy derives a reverse mapping
				defaults[s.Name] = true
			}
		}
	}
	if len(defaults) > 0 {
		c.result.remark("the new proxy's defaults replace those of the old controller for " + strings.Join(slices.Sorted(maps.Keys(defaults)), ", "))
	}
}
