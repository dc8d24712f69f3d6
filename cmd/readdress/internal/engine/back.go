package engine

// Back: what a header of the backend's response is to the client, step by step.

import (
	"net/http"
	"net/textproto"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Back traces the reverse mapping of one response header.
type Back struct {
	Backend string   `json:"backend"` // empty if the request is not forwarded, and for a rule file
	Name    string   `json:"name"`
	Value   string   `json:"value"`
	Becomes string   `json:"becomes"` // empty if the header is removed
	Changed bool     `json:"changed"`
	Steps   []string `json:"steps"`
}

// ExplainBack adds to x what becomes of response header fields of the backend
// that gets the request, or of each that can.
func (c *Config) ExplainBack(x *Explanation, r *Request, fields []Header) error {
	a, err := c.Run(r)
	if err != nil {
		return err
	}
	before := len(x.Back)
	for i := range a.Targets {
		target := &a.Targets[i]
		if target.Weight == 0 || a.Picked >= 0 && a.Picked != i || target.Status != 0 {
			continue
		}
		for _, f := range fields {
			x.Back = append(x.Back, a.back(i, f))
		}
	}
	if len(x.Back) > before {
		return nil
	}
	for _, f := range fields {
		x.Back = append(x.Back, Back{Name: f.Name, Value: f.Value, Becomes: f.Value, Steps: []string{
			"the request is not forwarded, so there is no response to reverse-map",
		}})
	}
	return nil
}

// back traces a header of the response of target i.
func (a *Answer) back(i int, f Header) Back {
	target := &a.Targets[i]
	forward, client := target.forward, a.decision.Client
	inverse := forward.Inverse()
	b := Back{Backend: target.Backend, Name: f.Name, Value: f.Value}

	name := textproto.CanonicalMIMEHeaderKey(f.Name)
	if name == "Link" {
		b.Steps = append(b.Steps, "assuming that the proxy asks rewritehttp.ModifyResponse to map Link, which by default it does only for URLs with the upstream's address, and for the relations next, prev, first and last if their path lacks the prefix or is the one that the upstream was asked for")
	}
	becomes, known := apply(inverse, f)
	b.Becomes, b.Changed = becomes, becomes != f.Value
	if !known {
		b.Steps = append(b.Steps, f.Name+" is not a reverse-mapped header and is unchanged")
		return b
	}
	cookie := name == "Set-Cookie"
	for _, m := range a.Site.Entry.Back {
		one, err := rewrite.CompileMappings([]rewrite.Mapping{m}, nil)
		if err != nil || cookie == (m.Kind == rewrite.MapLocation) {
			continue
		}
		text := m.Kind.String() + " mapping from " + m.From + " to " + m.To
		if value, _ := apply((rewrite.Inverse{}).With(one), f); value != f.Value {
			b.Steps = append(b.Steps, text+": it matches")
			return b
		}
		b.Steps = append(b.Steps, text+": no match")
	}
	if v := forward.Verbatim(); !cookie && v.Location || cookie && v.CookiePath {
		b.Steps = append(b.Steps, "the path is not mapped back, because of Compat mode, verbatim, an annotation that is off, or X-Forwarded-Prefix")
		return b
	}
	names := "name " + target.Scheme + "://" + target.Host
	if target.Address != "" {
		names = "names " + target.Scheme + "://" + target.Host + " and " + target.Address
	}
	b.Steps = append(b.Steps, describeReversal(client, forward), "mapping the upstream's "+names+" to the client's "+client.Scheme+"://"+client.Host)
	if mapped, _ := apply(inverse.WithRouter(noRoutes{}), f); mapped != becomes {
		b.Steps = append(b.Steps, "keeping the upstream's own path and query, because a client that follows "+mapped+" would not arrive there")
	} else if _, outcome := inrewrite.MapURL(inverse, f.Value); !outcome.IsMapped() && inrewrite.ShowsUpstream(inverse, f.Value) {
		b.Steps = append(b.Steps, "the value has the upstream's address and no public URL, so the gateway removes it, and answers a redirect with 502")
	} else if !b.Changed {
		b.Steps = append(b.Steps, "the value does not refer to a rewritten URL and is unchanged")
	}
	if !cookie {
		return b
	}
	if cookies := mapHeader(inverse, f); len(cookies) > 1 {
		b.Steps = append(b.Steps, "so that the scripts of all pages can read this token, the client also gets Set-Cookie: "+cookies[1])
	} else if path := narrowedPath(f.Value, becomes); path != "" {
		b.Steps = append(b.Steps, "scripts of pages outside "+path+" can no longer read this cookie; to keep its Path, "+
			"give an entry verbatim: {cookie_path: true}, load manifests in Compat mode, or in Go use Inverse.Without")
	}
	return b
}

// narrowedPath returns the new Path of a cookie that scripts can read, if the cookie has lost some of
// the paths that it covered because the new one lies below the old. Otherwise it returns "".
func narrowedPath(before, after string) string {
	old, oldErr := http.ParseSetCookie(before)
	mapped, mappedErr := http.ParseSetCookie(after)
	if oldErr != nil || mappedErr != nil || old.HttpOnly || old.Path == mapped.Path {
		return ""
	}
	if !strings.HasPrefix(mapped.Path, strings.TrimSuffix(old.Path, "/")+"/") {
		return ""
	}
	return mapped.Path
}

// noRoutes keeps an Inverse from preferring the upstream's own path to the mapped one.
type noRoutes struct{}

func (noRoutes) SameRoute(rewrite.URL) bool { return false }

// describeReversal says how the paths of a response are mapped back.
func describeReversal(client rewrite.URL, f *site.Forward) string {
	if cut, put, ok := f.Result.Splice(); ok {
		return "the rewrite replaced " + quote(client.Path[:cut]) + " with " + quote(f.URL.Path[:put])
	}
	inverse := rewrite.NewInverse(client, f.URL, f.Result)
	if prefix := inverse.Prefix(); prefix != "" {
		return "the rewrite removed " + prefix + ", which is put back, and also changed the rest of the path"
	}
	if _, mapped := inverse.Location(f.URL.Path); mapped {
		return "a template rewrote the path, so paths that match its target are mapped back"
	}
	return "the path rewrite is not reversible, so paths are unchanged"
}

func quote(s string) string {
	if s == "" {
		return "nothing"
	}
	return s
}

// mapHeader returns the values that the gateway makes of a field.
func mapHeader(v rewrite.Inverse, f Header) []string {
	header := http.Header{}
	header.Set(f.Name, f.Value)
	rewritehttp.MapHeader(header, func() rewrite.Inverse { return v })
	return header.Values(f.Name)
}

// apply applies the method of v that is for a field.
func apply(v rewrite.Inverse, f Header) (value string, known bool) {
	switch textproto.CanonicalMIMEHeaderKey(f.Name) {
	case "Location", "Content-Location":
		value, _ = v.Location(f.Value)
	case "Refresh":
		value, _ = v.Refresh(f.Value)
	case "Link":
		value, _ = v.Link(f.Value)
	case "Set-Cookie", "Hx-Redirect", "Turbolinks-Location": // for which package rewritehttp has further rules
		if values := mapHeader(v, f); len(values) > 0 {
			value = values[0]
		}
	default:
		return f.Value, false
	}
	return value, true
}
