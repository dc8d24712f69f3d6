package engine

// This file describes the settings of a route.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
)

// CORS says what a route's CORS policy makes of the request.
type CORS struct {
	Origin    string `json:"origin,omitempty"`
	Allowed   bool   `json:"allowed"`             // the response lets that origin read it
	Preflight bool   `json:"preflight,omitempty"` // the proxy answers the request itself
	// AllowOrigins has the policy's origins, and its patterns with "~" in front.
	AllowOrigins []string `json:"allow_origins,omitempty"`
}

// ResponseHeader returns the value that the route gives a header of the response.
func (a *Answer) ResponseHeader(name string) string {
	for _, h := range slices.Backward(a.ResponseHeaders) {
		if strings.EqualFold(h.Name, name) {
			return h.Value
		}
	}
	return ""
}

// AllowsOrigin reports whether the route's headers admit the request's Origin.
func (a *Answer) AllowsOrigin() bool {
	allowed := a.ResponseHeader("Access-Control-Allow-Origin")
	return a.CORS.Origin != "" && (allowed == "*" || allowed == a.CORS.Origin)
}

// explainForwarding adds the settings that apply to the request.
func (x *Explanation) explainForwarding(a *Answer) {
	e := a.Site.Entry
	if e.CORS != nil {
		x.CORS = &CORS{a.CORS.Origin, a.AllowsOrigin(), a.Preflight, slices.Clone(e.CORS.AllowOrigins)}
		for _, pattern := range e.CORS.AllowOriginPatterns {
			x.CORS.AllowOrigins = append(x.CORS.AllowOrigins, "~"+pattern)
		}
	}
	x.Response = a.Response
	if !a.Preflight && a.Location == "" {
		x.RequestHeaders, x.Timeouts, x.Retry, x.Affinity = headerOps(a.decision.RequestHeaders), e.Timeouts, e.Retry, e.Affinity
		x.MaxBodySize, x.settings = e.MaxBodySize, e.Settings()
		if a.Picked >= 0 {
			x.settings = append(x.settings, e.Backends[a.Picked].Settings()...)
		}
	}
}

// A Setting is one line about a route's settings.
type Setting struct{ Name, Text string }

// labels shortens the names of settings. Those without a label are shown in another form.
var labels = map[string]string{
	ingress.SettingRetries:           "retry",
	ingress.SettingBodyLimit:         "body",
	ingress.SettingReverseMapping:    "mapping",
	ingress.SettingUpstreamTLS:       "tls",
	ingress.SettingFixedResponse:     "fixed",
	ingress.SettingRequestTemplates:  "template",
	ingress.SettingResponseTemplates: "template",
	ingress.SettingRequestHeaders:    "",
	ingress.SettingResponseHeaders:   "",
	ingress.SettingAddresses:         "",
	ingress.SettingProtocol:          "",
	ingress.SettingPolicy:            "",
	ingress.SettingCORS:              "",
}

// Settings describes the policies and the other settings that apply to the request.
func (x *Explanation) Settings() []Setting {
	list := []Setting{}
	for i := range x.Policies {
		list = append(list, Setting{"policy", x.Policies[i].describe()})
	}
	for _, s := range x.settings {
		if s.Default {
			s.Text += " (the controller's default)"
		}
		if label, ok := labels[s.Name]; !ok || label != "" {
			list = append(list, Setting{cmp.Or(label, s.Name), s.Text})
		}
	}
	if x.CORS != nil {
		list = append(list, Setting{"cors", x.CORS.describe()})
	}
	return list
}

func (c *CORS) describe() (text string) {
	switch allows := "; the route allows " + cmp.Or(strings.Join(c.AllowOrigins, ", "), "no origin"); {
	case c.Allowed:
		text = c.Origin + " is allowed"
	case c.Origin == "":
		text = "the request has no Origin" + allows
	default:
		text = c.Origin + " is not allowed" + allows
	}
	if c.Preflight {
		text += "; the proxy answers this preflight"
	}
	return text
}
