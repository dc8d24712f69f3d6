package contour

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// schemes has the scheme of each of Contour's upstream protocols.
var schemes = map[string]string{"tls": "https", "h2": "https", "h2c": "http"}

// connect sets the scheme and protocol of b. If protocol is not one of Contour's,
// the Service's annotations decide.
func connect(b *ingress.Backend, c *ingress.Cluster, protocol string) {
	if schemes[protocol] == "" {
		protocol = protocolOf(c, b.Service)
	}
	b.Scheme = cmp.Or(schemes[protocol], "http")
	if protocol == "h2" || protocol == "h2c" {
		b.Protocol = ingress.HTTP2
	}
}

// protocolOf returns the protocol that a Service's annotations give one of its ports.
func protocolOf(c *ingress.Cluster, service ingress.Service) string {
	if len(dialect.ServiceAnnotations(c, service)) == 0 {
		return ""
	}
	info, _ := c.Service(service.Namespace, service.Name)
	s := &settings{port: []string{strconv.Itoa(service.Port)}}
	for _, p := range info.Ports {
		if p.Number == service.Port {
			s.port = append(s.port, p.Name)
		}
	}
	s.Table, s.Out = table, new(ingress.Translation) // its other annotations do not concern the route
	s.Find(dialect.Service, info.Annotations)
	s.Apply(s)
	return s.protocol
}

// The statuses with which Envoy answers for a missing include, and for a route without Services.
const (
	badGateway  = 502
	unavailable = 503
)

// backends adds the services of a route to e.
func (f field) backends(e *ingress.Entry, services []Service) {
	firstProblem := len(f.Out.Problems)
	weighted := slices.ContainsFunc(services, func(s Service) bool { return !s.Mirror && s.Weight > 0 })
	for i := range services {
		f, s := f.item("services", i), &services[i]
		if s.Mirror {
			f.child("mirror").fail(class.Extra, CodeMirror, "mirroring is unsupported, so Service %.64s gets no requests", s.Name)
			continue
		}
		b := f.apart().backend(s)
		b.Weight = uint32(min(max(s.Weight, 0), ingress.MaxWeight))
		if int64(b.Weight) != s.Weight {
			f.child("weight").warn(CodeWeight, "weight %d of Service %.64s is out of range, so %d is used: write 0 to %d", s.Weight, s.Name, b.Weight, ingress.MaxWeight)
		} else if !weighted {
			b.Weight = 1
		}
		e.Backends = append(e.Backends, b)
		f.cookies(e, s.CookieRewritePolicies)
	}
	if len(e.Backends) == 0 {
		f.child("services").fail(class.Answer, CodeRoute, "all services are mirrors: add one that is not")
	}
	if f.Mode == Compat {
		answerUnavailable(e, f.Out.Problems[firstProblem:])
	}
}

// answerUnavailable gives e Contour's status if problems say that all of its Services are missing.
func answerUnavailable(e *ingress.Entry, problems []ingress.Problem) {
	var missing []*ingress.Problem
	for i := range problems {
		if problems[i].Code == ingress.CodeUnknownService {
			missing = append(missing, &problems[i])
		}
	}
	if len(missing) < len(e.Backends) {
		return
	}
	for i := range e.Backends {
		e.Backends[i].InvalidStatus = unavailable
	}
	for _, p := range missing {
		if why, ok := p.Err.(*cause.Backend); ok {
			p.Status, p.Detail = unavailable, why.Answered(unavailable)
		}
	}
}

// backend translates a service. What closes f makes only this backend invalid.
func (f field) backend(s *Service) ingress.Backend {
	b, problems := f.cluster.Resolve(f.Source.Namespace, ingress.BackendRef{Service: s.Name, Port: s.Port})
	for _, p := range problems {
		f.Adopt(p, f.at)
	}
	if s.Protocol != "" && schemes[s.Protocol] == "" {
		f.child("protocol").warn(CodeUnknown, "%.64q is not a valid protocol: write tls, h2 or h2c", s.Protocol)
	}
	connect(&b, f.cluster, s.Protocol)
	if s.Validation != nil {
		f.child("validation").validation(&b, s.Validation)
	}
	f.unread(s.Unread, nil)
	b.RequestHeaders, b.Rules = f.headers(requestHeaders, s.RequestHeadersPolicy, s)
	b.ResponseHeaders, _ = f.headers(responseHeaders, s.ResponseHeadersPolicy, s)
	if f.Closed() {
		b.Invalid, b.Rules = true, nil
	} else if b.Rules != nil {
		b.Rules[0].Hook = rewrite.Forward
	}
	if annotations := dialect.ServiceAnnotations(f.cluster, b.Service); len(annotations) > 0 {
		f.Where = "on Service " + s.Name + ": "
		f.Leftovers(dialect.Contour, dialect.Service, annotations, f.Handled)
	}
	return b
}

// validation sets how the certificate of b is verified. The Secret keeps its
// namespace only if that is another one.
func (f field) validation(b *ingress.Backend, v *Validation) {
	f.unread(v.Unread, nil)
	b.CASecret = strings.TrimPrefix(v.CASecret, f.Source.Namespace+"/")
	b.SNI = cmp.Or(v.SubjectName, cmp.Or(v.SubjectNames...))
	if slices.ContainsFunc(v.SubjectNames, func(name string) bool { return name != b.SNI }) {
		f.child("subjectNames").warn(CodeUnsupported, "only one name can be verified, so certificates without %.64q are rejected", b.SNI)
	}
}
