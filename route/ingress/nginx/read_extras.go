package nginx

// This file reads the annotations that name other Services and ConfigMaps.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// resolveService returns the backend of s, by default on its first port, or warns and returns nil.
func resolveService(r *dialect.Report, c *ingress.Cluster, s ingress.Service, at rewrite.Origin) *ingress.Backend {
	if s.Port == 0 && c != nil && c.Service != nil {
		if info, _ := c.Service(s.Namespace, s.Name); len(info.Ports) > 0 {
			s.Port = info.Ports[0].Number
		}
	}
	b, problems := c.Resolve(s.Namespace, ingress.BackendRef{Service: s.Name, Port: s.Port, PortName: s.PortName})
	if b.Invalid {
		r.Warn(problems[0].Code, at, "there is no Service %.128q with a usable port, so it is not the default backend: create it, or correct the name", s.Namespace+"/"+s.Name).Missing = problems[0].Missing
		return nil
	}
	return &b
}

func readDefaultBackend(o *object, v value) {
	o.fallback = resolveService(&o.Report, o.cluster, ingress.Service{Namespace: o.Source.Namespace, Name: v.Text}, v.Origin())
	if o.fallback != nil {
		o.errorPages = []ingress.ErrorPage{{Backend: *o.fallback, NoEndpoints: true}}
	}
}

func readErrors(o *object, v value) {
	page := ingress.ErrorPage{Intercept: !o.Get("disable-proxy-intercept-errors").Bool()}
	for at, item := range v.Items(",") {
		if status, _ := strconv.Atoi(item); status < 300 || status > 599 {
			o.Fail(v.Class, CodeValue, at, "%.64q is not a valid status: write numbers from 300 to 599, separated by commas", item)
			return
		} else if !slices.Contains(page.Status, status) {
			page.Status = append(page.Status, status)
		}
	}
	to := o.globals.defaultBackend
	if !strings.HasPrefix(v.Key, dialect.ConfigPrefix) {
		to = cmp.Or(o.fallback, to)
	}
	if to == nil {
		o.Fail(v.Class, CodeRefused, v.Origin(), "error pages are unsupported without a Service that serves them: give the controller a default backend, or use the annotations default-backend and custom-http-errors together")
		return
	}
	page.Backend = *to
	o.errorPages = append(o.errorPages, page)
}

// mirrorURL splits a URL such that no variable can become a part of its host.
var mirrorURL = regexp.MustCompile(`^(https?)://([^/$?]+)((?:/|\$(?:request_)?uri\b|\$\{(?:request_)?uri\})(?:\$\{\w+\}|[-\w.~!$&'()*+,;=:@/?%])*)?$`)

func readMirror(o *object, v value) {
	parts := mirrorURL.FindStringSubmatch(v.Text)
	if parts == nil {
		o.Fail(v.Class, CodeValue, v.Origin(), "this is not a valid URL with a fixed host: write one such as https://test.example$request_uri")
		return
	}
	scheme, address, target := parts[1], parts[2], cmp.Or(parts[3], "$request_uri")
	name, port := hostname.Split(address)
	m := ingress.Mirror{Percent: 100, Host: cmp.Or(o.Get("mirror-host").Text, name), Target: target, NoBody: !o.Get("mirror-request-body").Bool()}
	if isClientHost(m.Host) {
		m.Host = ""
	}
	if err := cmp.Or(checkASCIIHost(address), ingress.HeaderTemplate{Name: v.Name, Value: target}.Validate()); err != nil {
		o.Fail(v.Class, CodeValue, v.Origin(), "the mirror is invalid: %v", err)
		return
	}
	if err := checkASCIIHost(cmp.Or(m.Host, name)); err != nil {
		o.Fail(v.Class, CodeValue, o.Get("mirror-host").Origin(), "the host of the mirror is invalid: %v", err)
		return
	}
	port = cmp.Or(port, map[string]string{"http": "80", "https": "443"}[scheme])
	m.Backend = ingress.Backend{Scheme: scheme, Upstream: name + ":" + port, SkipVerify: o.unverifiedUpstreams && scheme == "https"}
	o.mirrors = []ingress.Mirror{m}
}

// exactMirror leaves out a URL without a path, which an entry cannot tell from one with $request_uri.
func exactMirror(v value, _ func(string) string) bool {
	parts := mirrorURL.FindStringSubmatch(v.Text)
	return parts != nil && parts[3] != ""
}

func checkASCIIHost(address string) error {
	_, err := hostname.Parse(address)
	if err == nil && !hostname.Check(address) {
		return errors.New("the name is not ASCII: write it in Punycode")
	}
	return err
}

// headerMap returns the data of the ConfigMap [namespace/]name.
func (o *object) headerMap(text string, anyNamespace bool) (map[string]string, error) {
	ref := ingress.ObjectRef{Kind: "ConfigMap", Namespace: o.Source.Namespace, Name: text}
	if namespace, name, ok := strings.Cut(text, "/"); ok {
		ref.Namespace, ref.Name = namespace, name
	}
	if ref.Namespace != o.Source.Namespace && !anyNamespace {
		return nil, fmt.Errorf("%.128q %w: copy the ConfigMap to %s", text, cause.ErrNamespace, o.Source.Namespace)
	}
	var data []byte
	if o.cluster != nil && o.cluster.Object != nil {
		data, _ = o.cluster.Object(ref)
	}
	var m struct{ Data map[string]string }
	switch {
	case data == nil:
		return nil, &cause.Missing{Ref: cause.Ref(ref), Err: fmt.Errorf("there is no ConfigMap %.128q: provide it, or correct the name", text)}
	case json.Unmarshal(data, &m) != nil:
		return nil, fmt.Errorf("the ConfigMap %.128q has a value that is not text: put it in quotes", text)
	case len(m.Data) > maxDirectives:
		return nil, fmt.Errorf("the ConfigMap %.128q has more than %d headers: shorten it", text, maxDirectives)
	}
	return m.Data, nil
}

// readCustomHeaders may read another namespace only where the operator lists the names,
// since the response reveals the values.
func readCustomHeaders(o *object, v value) {
	listed := o.requiresCustomHeaders || o.settings != nil
	allowed := strings.Fields(strings.ReplaceAll(o.Get("global-allowed-response-headers").Text, ",", " "))
	data, err := o.headerMap(v.Text, listed)
	var ops []ingress.HeaderOp
	for _, name := range slices.Sorted(maps.Keys(data)) {
		op := ingress.HeaderOp{Name: name, Value: strings.TrimSpace(data[name])}
		switch {
		case listed && !slices.Contains(allowed, name):
			err = fmt.Errorf("the header %.64q is not allowed: add it to global-allowed-response-headers in the controller's ConfigMap", name)
		case token.CheckField(name, op.Value) != nil || token.IsFraming(name):
			err = fmt.Errorf("the header %.64q cannot be set, or its value has a control character: correct its name or value, and leave headers such as Content-Length to the proxy", name)
		case op.Value == "":
			op.Op = ingress.RemoveHeader
		}
		ops = append(ops, op)
	}
	switch {
	case err == nil:
		o.customHeaders = ops
	case o.requiresCustomHeaders:
		o.Fail(class.Answer, CodeValue, v.Origin(), "%v", err)
	default:
		o.Fail(v.Class, CodeRefused, v.Origin(), "%v", err)
	}
}
