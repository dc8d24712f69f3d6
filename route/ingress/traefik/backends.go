package traefik

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A backendReader resolves the backends of one Ingress.
type backendReader struct {
	*router
	services map[string]connection // by namespace/name, so that each is reported once
}

// backends returns the backends of a path, and whether a TraefikService gave them.
func (r *backendReader) backends(in *ingress.Ingress, p *ingress.PathRule) (list []ingress.Backend, weighted bool) {
	ref, own := in.Default, connection{}
	if !p.Default {
		ref, own = in.Rules[p.Source.Rule].Paths[p.Source.Path].Backend, r.upstream
	}
	if ref != nil && ref.IsResource && ref.Resource.Kind == "TraefikService" {
		if list := r.weighted(r.For(p.Source), ref.Resource.Name); list != nil {
			return list, true
		}
	}
	return []ingress.Backend{r.connect(p.Backend, own)}, false
}

// connect sets the scheme and Host of b: as own says, or else its Service's
// annotations, or else its port.
func (r *backendReader) connect(b ingress.Backend, own connection) ingress.Backend {
	if b.Invalid {
		return b
	}
	var info ingress.ServiceInfo
	if r.cluster.Service != nil {
		info, _ = r.cluster.Service(b.Service.Namespace, b.Service.Name)
	}
	service := r.readService(b.Service, info.Annotations)
	if service.closed != "" {
		return ingress.Backend{Service: b.Service, Weight: b.Weight, Invalid: true}
	}
	portName := b.Service.PortName
	if i := slices.IndexFunc(info.Ports, func(p ingress.ServicePort) bool { return p.Number == b.Service.Port }); i >= 0 {
		portName = cmp.Or(portName, info.Ports[i].Name)
	}
	scheme := cmp.Or(own.scheme, service.scheme)
	if scheme == "https" || scheme == "" && (b.Service.Port == 443 || strings.HasPrefix(portName, "https")) {
		b.Scheme = "https"
	}
	if scheme == "h2c" {
		b.Protocol = ingress.HTTP2
	}
	if pass := cmp.Or(own.passHost, service.passHost); pass != nil && !*pass {
		origin := cmp.Or(own.passAt, rewrite.Origin{Key: prefix + "service.passhostheader"})
		b.Rules = []rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.SetHost(b.Upstream), Origin: origin}}
	}
	return b
}

// affinity returns the affinity of the Service of p, whose backends have been read.
func (r *backendReader) affinity(p *ingress.PathRule) *ingress.Affinity {
	return r.services[p.Backend.Service.Namespace+"/"+p.Backend.Service.Name].affinity
}

// addServiceGuards records the guards of the Services of e. One that is unsupported has
// made only its own backend invalid, so it is left out while e has other backends.
func (r *backendReader) addServiceGuards(e *ingress.Entry) {
	for i := 0; i < len(e.Backends) && len(r.services) > 0; i++ {
		s := e.Backends[i].Service
		if c := r.services[s.Namespace+"/"+s.Name]; c.closed == "" || e.IsClosed() {
			e.Policies, e.Closed = slices.Concat(e.Policies, c.guards), cmp.Or(e.Closed, c.closed)
		}
	}
}

func (r *backendReader) readService(s ingress.Service, annotations map[string]string) connection {
	if len(annotations) == 0 {
		return connection{}
	}
	id := s.Namespace + "/" + s.Name
	if _, ok := r.services[id]; !ok {
		service := &router{Table: serviceTable, Handled: r.Handled}
		service.Report = dialect.Report{Out: r.Out, Source: r.Source, Where: "Service " + id + ": "}
		service.Find(onService, annotations)
		service.Apply(service)
		service.upstream.guards = service.Policies
		if service.Closed() {
			service.upstream.closed = service.Reason
		}
		r.services[id] = service.upstream
	}
	return r.services[id]
}

// atResource is where a path names a TraefikService.
var atResource = rewrite.Origin{Key: "backend.resource"}

// weighted returns the backends of a TraefikService, or reports why it has none.
func (r *backendReader) weighted(report dialect.Report, name string) (list []ingress.Backend) {
	where := "TraefikService " + r.Source.Namespace + "/" + name + ": "
	report.Where = where
	o, ok := r.object("TraefikService", r.Source.Namespace, name)
	if !ok {
		report.Error(CodeService, atResource, "the object was not found: provide it, or refer to a Service")
		return nil
	}
	switch none := []ingress.Backend{{Weight: 1, Invalid: true}}; {
	case !r.Budget.Spend(&report, 0):
		return none
	case !r.reading.Add(r.Source.Namespace, len(o.json)):
		report.Error(ingress.CodeExpansion, atResource, dialect.TooMuchReading, name, dialect.RaiseBudget()).Status = 500
		return none
	}
	var c struct {
		Spec struct {
			Weighted *struct {
				Services []jsonread.Value
				Unread   []string
			}
			Unread []string
		}
	}
	if err := jsonread.Unmarshal(o.json, &c); err != nil {
		report.Error(CodeService, atResource, "%v", err)
		return nil
	}
	for _, field := range c.Spec.Unread {
		report.Warn(CodeService, atResource, "spec.%.64s is unsupported: use spec.weighted", field).Nature = ingress.Unsupported
	}
	if w := c.Spec.Weighted; w != nil {
		report.Where = where + "spec.weighted: "
		reportUnread(&report, w.Unread)
		for i, item := range w.Services {
			report.Where = fmt.Sprintf("%sspec.weighted.services[%d]: ", where, i)
			list = append(list, r.weightedBackend(&report, item))
		}
	}
	if list == nil {
		report.Error(CodeService, atResource, "there are no backends: list them in spec.weighted.services")
	}
	return list
}

func reportUnread(report *dialect.Report, fields []string) {
	for _, field := range fields {
		switch field {
		case "healthCheck", "nativeLB", "nodePortLB", "passiveHealthCheck", "responseForwarding", "serversTransport", "sticky", "strategy":
			report.Note(CodeIgnored, atResource, "%s is ignored", field)
		default:
			report.Warn(CodeUnknown, atResource, "there is no field %.64q", field)
		}
	}
}

// weightedBackend resolves an item of spec.weighted.services. One that is unusable
// keeps its share as an invalid backend.
func (r *backendReader) weightedBackend(report *dialect.Report, item jsonread.Value) ingress.Backend {
	var s struct {
		Name, Namespace, Kind, Scheme string
		Port                          jsonread.Value
		Weight                        *int64
		PassHostHeader                *bool
		Middlewares                   []jsonread.Value
		Unread                        []string
	}
	weight := uint32(1)
	invalid := func(format string, args ...any) ingress.Backend {
		report.Error(CodeService, atResource, format, args...).Status = 500
		return ingress.Backend{Weight: weight, Invalid: true}
	}
	if err := jsonread.Decode(item, &s); err != nil {
		return invalid("%v", err)
	}
	reportUnread(report, s.Unread)
	if s.Weight != nil {
		weight = uint32(min(max(0, *s.Weight), ingress.MaxWeight))
		if int64(weight) != *s.Weight {
			report.Error(CodeService, atResource, "weight %d is out of range, so %d is used: write 0 to %d", *s.Weight, weight, ingress.MaxWeight)
		}
	}
	from := ingress.ObjectRef{Group: groups[0], Kind: "TraefikService", Namespace: r.Source.Namespace}
	to := ingress.ObjectRef{Kind: cmp.Or(s.Kind, "Service"), Namespace: cmp.Or(s.Namespace, from.Namespace), Name: s.Name}
	ref := ingress.BackendRef{Service: s.Name, PortName: s.Port.Text()}
	switch number, err := strconv.Atoi(cmp.Or(ref.PortName, s.Port.Raw)); {
	case len(s.Middlewares) > 0 && !slices.Contains(r.Handled, "service.middlewares"):
		return invalid("a middleware of a Service is unsupported and may restrict access: use router.middlewares, or %v", dialect.Handle("service.middlewares"))
	case to.Kind != "Service":
		return invalid("%v", cause.Unsupportedf("kind %.64q is unsupported: list Services", s.Kind))
	case to.Namespace != from.Namespace && (r.cluster.Grant == nil || !r.cluster.Grant(from, to)):
		return invalid("Service %.64s is in namespace %.64s: add a ReferenceGrant there", s.Name, to.Namespace)
	case err == nil:
		ref.Port, ref.PortName = number, ""
	case s.Port.Kind() != jsonread.String && s.Port.Kind() != jsonread.Null:
		return invalid("port is neither a number nor a name")
	}
	b, problems := r.cluster.Resolve(to.Namespace, ref)
	for _, p := range problems {
		report.Adopt(p, p.Origin)
	}
	b.Weight = weight
	if _, ok := schemeType.Parse(s.Scheme); !ok && s.Scheme != "" {
		report.Warn(CodeValue, atResource, "%.64q is not a valid scheme: write %s", s.Scheme, schemeType.Want)
	}
	return r.connect(b, connection{scheme: s.Scheme, passHost: s.PassHostHeader})
}
