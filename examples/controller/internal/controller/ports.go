package controller

// The addresses of Gateways.
//
// Two Gateways may both listen on port 80, so each has a Service of its own, which
// maps its ports to unused ports of the controller's pods. The leader writes those
// Services, and every replica opens the ports that they name.

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

const (
	ownerLabel        = "readdress.example/gateway-of" // Config.Service
	gatewayAnnotation = "readdress.example/gateway"    // namespace/name
)

// exposureAnnotation matches the annotations that make a load balancer internal, for
// the clouds in the Kubernetes documentation of Services. A Gateway's Service inherits
// only these, because others claim an address or a name that two cannot share.
var exposureAnnotation = regexp.MustCompile(`internal-load-balancer|load-?balancer-(internal|scheme|type|address-type|cloud-provider-ip-type|source-ranges)`)

// serviceName returns the name of a Gateway's Service.
func (c *controller) serviceName(gateway *object) string {
	hash := sha256.Sum256([]byte(c.Service + "/" + gateway.key.String()))
	return fmt.Sprintf("%.20s-%.25s-%x", c.Service, strings.ReplaceAll(gateway.name, ".", "-"), hash[:8])
}

// targetPort returns the pod's port for a port of s, or 0. s may be nil.
func targetPort(s *corev1.Service, port int) int {
	if s != nil {
		for _, p := range s.Spec.Ports {
			if int(p.Port) == port {
				return p.TargetPort.IntValue()
			}
		}
	}
	return 0
}

// writeServices gives each Gateway its Service, and deletes those of Gateways that
// are gone.
func (c *controller) writeServices(ctx context.Context) error {
	b := c.gatewayBuild.Load()
	if b.blind {
		return nil
	}
	// The store may not have the previous pass's writes yet, and no port may be
	// assigned twice, so this asks the API server.
	client := c.core.Services(c.Namespace)
	list, err := client.List(ctx, metav1.ListOptions{LabelSelector: ownerLabel + "=" + c.Service})
	if err != nil {
		return err
	}
	existing, used := make(map[string]*corev1.Service), make(map[int]bool)
	for _, addr := range []string{c.HTTP, c.HTTPS, c.Admin} {
		if port, err := strconv.Atoi(addr[strings.LastIndex(addr, ":")+1:]); err == nil {
			used[port] = true
		}
	}
	for _, s := range list.Items {
		existing[s.Name] = &s
		for _, p := range s.Spec.Ports {
			used[p.TargetPort.IntValue()] = true
		}
	}
	var errs []error
	for _, g := range b.gateways {
		name := c.serviceName(g.object)
		// A Gateway keeps its address while all of its listeners are invalid.
		if len(g.ports) > 0 {
			errs = append(errs, c.writeService(ctx, g, existing[name], used))
		}
		delete(existing, name)
	}
	for name := range existing {
		errs = append(errs, client.Delete(ctx, name, metav1.DeleteOptions{}))
	}
	return errors.Join(errs...)
}

// writeService creates or updates the Service of g, which is modelled on the
// controller's own. It adds the ports that it assigns to used.
func (c *controller) writeService(ctx context.Context, g *servedGateway, old *corev1.Service, used map[int]bool) error {
	model := c.ownService()
	if model == nil {
		return fmt.Errorf("there is no Service %s/%s to model that of Gateway %v on: correct -namespace and -service", c.Namespace, c.Service, g.object.key)
	}
	spec := applycore.ServiceSpec().WithType(model.Spec.Type).WithSelector(model.Spec.Selector).
		WithLoadBalancerSourceRanges(model.Spec.LoadBalancerSourceRanges...)
	spec.LoadBalancerClass = model.Spec.LoadBalancerClass
	if model.Spec.Type != corev1.ServiceTypeClusterIP {
		spec.WithExternalTrafficPolicy(model.Spec.ExternalTrafficPolicy)
	}
	for _, port := range slices.Sorted(maps.Keys(g.ports)) {
		target := targetPort(old, port)
		if target == 0 {
			for target = c.GatewayPort; used[target]; {
				target++
			}
			used[target] = true
		}
		spec.WithPorts(applycore.ServicePort().WithName("port-" + strconv.Itoa(port)).
			WithProtocol(corev1.ProtocolTCP).WithPort(int32(port)).WithTargetPort(intstr.FromInt32(int32(target))))
	}
	annotations := map[string]string{gatewayAnnotation: g.object.key.String()}
	for name, value := range model.Annotations {
		if exposureAnnotation.MatchString(name) {
			annotations[name] = value
		}
	}
	if old != nil {
		applied, err := applycore.ExtractService(old, c.fieldManager())
		if err == nil && equality.Semantic.DeepEqual(applied.Spec, spec) && maps.Equal(applied.Annotations, annotations) {
			return nil
		}
	}
	service := applycore.Service(c.serviceName(g.object), c.Namespace).WithSpec(spec).
		WithLabels(map[string]string{ownerLabel: c.Service}).
		WithAnnotations(annotations).
		WithOwnerReferences(applymeta.OwnerReference().WithAPIVersion("v1").WithKind("Service").WithName(model.Name).WithUID(model.UID))
	_, err := c.core.Services(c.Namespace).Apply(ctx, service, metav1.ApplyOptions{FieldManager: c.fieldManager(), Force: true})
	return err
}

// A portKey has what cannot change while a port is open.
type portKey struct {
	owner          key
	number, target int
	secure         bool
}

// A port serves the listeners of one Gateway that share a port number.
type port struct {
	portKey
	gateway  atomic.Pointer[servedGateway]
	handler  *sitehttp.Handler
	listener net.Listener
	server   *http.Server
}

// updatePorts opens, updates and closes ports, and reports whether all are open.
func (c *controller) updatePorts(list []*servedGateway) bool {
	wanted := make(map[portKey]*servedGateway)
	for _, g := range list {
		for number, secure := range g.ports {
			if target := targetPort(g.service, number); target != 0 {
				wanted[portKey{g.object.key, number, target, secure}] = g
			}
		}
	}
	for k, p := range c.ports {
		if wanted[k] == nil {
			delete(c.ports, k)
			p.listener.Close() // at once, because it may be opened again below
			c.drain(p.handler, p.server)
		}
	}
	for k, g := range wanted {
		if p := c.ports[k]; p != nil {
			p.gateway.Store(g)
			p.handler.Swap(g.site)
		} else if err := c.openPort(k, g); err != nil {
			c.Logger.Error("cannot open a port", "gateway", k.owner, "error", err)
			continue
		}
		g.open[k.number] = true
	}
	return len(c.ports) == len(wanted)
}

func (c *controller) openPort(k portKey, g *servedGateway) error {
	host, _, _ := net.SplitHostPort(c.HTTP) // Run has listened on it
	listener, err := c.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(k.target)))
	if err != nil {
		return err
	}
	opts := c.proxyOptions()
	opts.Port = k.number
	p := &port{portKey: k, listener: listener}
	opts.TLSConfig = func(b *ingress.Backend) (*tls.Config, error) {
		// The identity verifies the backend, which -insecure-backends leaves to policies.
		if identity := p.gateway.Load().identity; identity != nil && b.CASecret == "" && (b.Verify != nil || !c.InsecureBackends) {
			return identity, nil
		}
		return c.backendTLS(b)
	}
	p.gateway.Store(g)
	p.handler = sitehttp.New(g.site, opts)
	var config *tls.Config
	if k.secure {
		config = &tls.Config{GetConfigForClient: p.handshake}
	}
	p.server = c.serve(p.handler.Listener(listener), p, config)
	c.ports[k] = p
	return nil
}

func (p *port) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.TLS != nil {
		// Clients reuse a connection for other hosts of its certificate, but it
		// belongs to the listener that made the handshake.
		g := p.gateway.Load()
		if i := g.Match(p.number, r.Host); i >= 0 && i != g.Match(p.number, r.TLS.ServerName) {
			misdirected(w)
			return
		}
		if !g.clients[p.number].admits(r.TLS) {
			w.Header().Set("Connection", "close")
			misdirected(w)
			return
		}
	}
	p.handler.ServeHTTP(w, r)
}

func (p *port) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	g := p.gateway.Load()
	i := g.Match(p.number, hello.ServerName)
	if i < 0 || !g.valid(i) {
		return nil, nil // crypto/tls sends the alert "unrecognized name"
	}
	best := slices.IndexFunc(g.certificates[i], func(c *tls.Certificate) bool { return hello.SupportsCertificate(c) == nil })
	return g.certificates[i][max(best, 0)], nil
}
