package site

// This file expands the header templates of a route.

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/variable"
	"github.com/readdress/readdress/route/ingress/policy"
)

type templates struct{ request, response []template }

type template struct {
	name   string
	pieces []variable.Piece
}

// claims returns the variables of the headers that a guard does not accept from a client.
// Authorization is no mere claim, and a template is how nginx's users pass it on.
func claims(policies policy.List) map[string]bool {
	names := make(map[string]bool)
	for _, header := range withheldHeaders(policies) {
		names["http_"+strings.ReplaceAll(strings.ToLower(header), "-", "_")] = true
	}
	delete(names, "http_authorization")
	return names
}

// withheldHeaders returns the headers that the policies remove from a client's request.
func withheldHeaders(policies policy.List) (names []string) {
	for _, p := range policies {
		if a, ok := p.Spec.(*policy.Access); ok && a != nil {
			names = append(names, a.HeaderNames()...)
		} else if c, ok := p.Spec.(*policy.ClientCertificate); ok && c != nil {
			names = append(names, c.HeaderNames()...)
		}
	}
	return names
}

func parseTemplates(list []ingress.HeaderTemplate, empty map[string]bool) (parsed []template) {
	for _, t := range list {
		pieces, _ := variable.Parse(t.Value, variable.Any) // Build has validated it
		for i, p := range pieces {
			if empty[strings.ToLower(p.Name)] {
				pieces[i].Value = nil
			}
		}
		parsed = append(parsed, template{t.Name, pieces})
	}
	return parsed
}

// expand adds the headers of the route's templates to d.
func (d *Decision) expand(r *Request, client netip.Addr) {
	values := &variable.Request{
		Scheme: d.Client.Scheme, Host: d.Client.Host, Target: string(d.Client.AppendTarget(nil)), Method: r.method(),
		Address: "unknown", Path: cmp.Or(d.Rewritten.Path, d.located.Path), Port: r.port(), Header: r.Header,
	}
	if client.IsValid() {
		values.Address = client.String()
	}
	d.RequestHeaders = appendExpanded(slices.Clip(d.RequestHeaders), d.Route.templates.request, values)
	d.ResponseHeaders = appendExpanded(slices.Clip(d.ResponseHeaders), d.Route.templates.response, values)
}

func appendExpanded(ops []ingress.HeaderOp, list []template, values *variable.Request) []ingress.HeaderOp {
	for _, t := range list {
		if value := strings.Trim(variable.Expand(t.pieces, values), " \t"); value != "" && token.CheckField(t.name, value) == nil {
			ops = append(ops, ingress.HeaderOp{Op: ingress.AddHeader, Name: t.name, Value: value})
		}
	}
	return ops
}
