package controller

import (
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

	"github.com/readdress/readdress/route/ingress"
)

var edge = key{gateways, "shop", "edge"}

// putGateway stores the Gateway edge with its class, its Service and a route.
func (r rig) putGateway(spec string) {
	r.put(gatewayClasses, "/ours", `spec: {controllerName: `+Name+`}`)
	r.put(gateways, "edge", `spec: {gatewayClassName: ours, `+spec+`}`)
	r.put(ownServices, "readdress/"+r.serviceName(r.store.get(edge)), `spec: {clusterIP: 192.0.2.9, ports: [{port: 443, targetPort: 10000}]}`)
	r.put(httpRoutes, "all", `spec: {parentRefs: [{name: edge}, {name: foreign}], rules: [{backendRefs: [{name: web, port: 80}]}]}`)
}

func (r rig) gatewayReason(condition string) string {
	var s gatewayv1.GatewayStatus
	r.gatewayBuild.Load().gateways[0].setStatus(&s)
	return meta.FindStatusCondition(s.Conditions, condition).Reason
}

const plainListener = `listeners: [{name: a, port: 443, protocol: HTTP}]`

func TestGatewayPort(t *testing.T) {
	r := newRig(t, Config{})
	r.putGateway(plainListener)
	assert.Empty(t, r.gatewayBuild.Load().problems, "another controller's parent is no problem")
	plain := r.ports[portKey{edge, 443, 10000, false}]
	require.NotNil(t, plain)

	certificate, secret := newCertificate(t, "*.example")
	r.put(secrets, "cert", secret)
	r.putGateway(`listeners: [
		{name: a, hostname: a.example, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}},
		{name: b, hostname: b.example, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: missing}]}}]`)
	assert.ErrorIs(t, plain.listener.Close(), net.ErrClosed)
	p := r.ports[portKey{edge, 443, 10000, true}]
	require.NotNil(t, p)

	got, _ := p.certificate(&tls.ClientHelloInfo{ServerName: "a.example"})
	assert.Equal(t, certificate.Certificate, got.Certificate)
	got, _ = p.certificate(&tls.ClientHelloInfo{ServerName: "b.example"})
	assert.Nil(t, got)
	for host, want := range map[string]int{"a.example": 200, "b.example": 421, "c.example": 404} {
		w, request := httptest.NewRecorder(), httptest.NewRequest("GET", "https://"+host+"/", nil)
		request.TLS.ServerName = "a.example"
		p.ServeHTTP(w, request)
		assert.Equal(t, want, w.Code, host)
	}

	r.put(gatewayClasses, "/ours", `spec: {controllerName: other.example/controller}`)
	assert.Empty(t, r.ports)
}

func TestBusyPortIsRetried(t *testing.T) {
	r := newRig(t, Config{})
	listen := r.Listen
	r.Listen = func(_, _ string) (net.Listener, error) { return nil, errors.New("in use") }
	r.putGateway(plainListener)
	assert.Equal(t, "Pending", r.gatewayReason("Programmed"))

	r.Listen = listen
	b := r.gatewayBuild.Load()
	require.NotZero(t, b.retry)
	b.retry = b.retry.Add(-time.Hour)
	r.rebuild()
	assert.Equal(t, "Programmed", r.gatewayReason("Programmed"))
}

func TestRejectedGateway(t *testing.T) {
	for spec, want := range map[string]string{
		plainListener + `, addresses: [{value: 192.0.2.7}]`:              "UnsupportedAddress",
		plainListener + `, infrastructure: {parametersRef: {name: big}}`: "InvalidParameters",
		`listeners: [{name: a, port: 443, protocol: TCP}]`:               "ListenersNotValid",
	} {
		r := newRig(t, Config{})
		r.putGateway(spec)
		assert.Equal(t, want, r.gatewayReason("Accepted"))
		assert.Equal(t, "Invalid", r.gatewayReason("Programmed"))
		assert.Empty(t, r.ports)
	}
}

func TestAnnotationsThatAGatewayDoesNotGetAreReported(t *testing.T) {
	const internal = `networking.gke.io/load-balancer-type: Internal`
	r := newRig(t, Config{})
	warnings := func() (list []ingress.Problem) {
		return slices.DeleteFunc(slices.Clone(r.gatewayBuild.Load().problems), func(p ingress.Problem) bool { return p.Code != codeInfrastructure })
	}
	r.putGateway(plainListener + `, infrastructure: {labels: {team: a}}`)
	assert.Empty(t, warnings())

	r.putGateway(plainListener + `, infrastructure: {annotations: {` + internal + `}}`)
	require.Len(t, warnings(), 1)
	assert.Equal(t, ingress.Warning, warnings()[0].Severity)
	assert.Equal(t, edge, keyOf(warnings()[0].Source))
	assert.Contains(t, warnings()[0].Detail, "networking.gke.io/load-balancer-type")
	assert.Equal(t, "Accepted", r.gatewayReason("Accepted"))
	assert.Len(t, r.ports, 1)

	r.put(ownServices, "readdress/"+r.serviceName(r.store.get(edge)), `metadata: {annotations: {`+internal+`}}, spec: {ports: [{port: 443, targetPort: 10000}]}`)
	assert.Empty(t, warnings(), "the Service has it from that of the controller")
}

func TestExposureAnnotation(t *testing.T) {
	for name, want := range map[string]bool{
		"networking.gke.io/load-balancer-type":                               true,
		"service.beta.kubernetes.io/aws-load-balancer-scheme":                true,
		"service.beta.kubernetes.io/azure-load-balancer-internal":            true,
		"service.beta.kubernetes.io/openstack-internal-load-balancer":        true,
		"service.beta.kubernetes.io/cce-load-balancer-internal-vpc":          true,
		"service.beta.kubernetes.io/alibaba-cloud-loadbalancer-address-type": true,
		"service.kubernetes.io/ibm-load-balancer-cloud-provider-ip-type":     true,
		"service.kubernetes.io/qcloud-loadbalancer-internal-subnetid":        true,
		"networking.gke.io/load-balancer-ip-addresses":                       false,
		"service.beta.kubernetes.io/aws-load-balancer-name":                  false,
		"external-dns.alpha.kubernetes.io/internal-hostname":                 false,
	} {
		assert.Equal(t, want, exposureAnnotation.MatchString(name), name)
	}
}

func TestBackendTLSPolicy(t *testing.T) {
	r := newRig(t, Config{InsecureBackends: true})
	certificate, secret := newCertificate(t, "web.test")
	server := httptest.NewUnstartedServer(protocolHandler)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	server.StartTLS()
	r.setEndpoint(server)
	r.putGateway(plainListener)
	status := func(kind, hostname string) int {
		r.put(tlsPolicies, "web", fmt.Sprintf(`spec: {targetRefs: [{kind: Service, name: web}],
			validation: {hostname: %s, caCertificateRefs: [{kind: %s, name: ca}]}}`, hostname, kind))
		w := httptest.NewRecorder()
		r.ports[portKey{edge, 443, 10000, false}].ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		return w.Code
	}
	assert.Equal(t, 500, status("ConfigMap", "web.test"))
	assert.Contains(t, fmt.Sprint(r.gatewayBuild.Load().problems), "-ca-configmaps")
	r.put(otherConfigMaps, "ca", fmt.Sprintf("data: {ca.crt: %q}", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]})))
	assert.Equal(t, 200, status("ConfigMap", "web.test"))
	r.put(secrets, "ca", secret)
	assert.Equal(t, 200, status("Secret", "web.test"))
	assert.Equal(t, 502, status("Secret", "other.test"))
}

func TestNoRouteIsServedWithoutTheRightToBackendTLSPolicies(t *testing.T) {
	r := newRig(t, Config{})
	policies := newFeed(r.store, key{kind: tlsPolicies})
	r.feeds = []*feed{policies}
	status := func() int {
		w := httptest.NewRecorder()
		r.ports[portKey{edge, 443, 10000, false}].ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		return w.Code
	}
	r.putGateway(plainListener)
	assert.ErrorContains(t, r.gatewayBuild.Load().incomplete, "cannot watch backendtlspolicies")
	assert.Equal(t, 404, status())

	assert.NoError(t, policies.Replace(nil, ""))
	r.gatewayBuild.Load().retry = time.Unix(1, 0) // the next attempt is due
	r.rebuild()
	assert.NoError(t, r.gatewayBuild.Load().incomplete)
	assert.Equal(t, 200, status())
}

func TestChangedCAEndsConnections(t *testing.T) {
	r := newRig(t, Config{})
	certificate, secret := newCertificate(t, "a.example")
	r.put(secrets, "cert", secret)
	r.putGateway(`listeners: [{name: a, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}],
		tls: {frontend: {default: {validation: {caCertificateRefs: [{kind: Secret, name: cert}]}}}}`)
	url := "https://" + r.ports[portKey{edge, 443, 10000, true}].listener.Addr().String()
	client := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{certificate}}}}
	assert.Equal(t, 200, statusOf(client.Head(url)))

	_, secret = newCertificate(t, "a.example")
	r.put(secrets, "cert", secret)
	assert.Equal(t, 421, statusOf(client.Head(url)), "on the same connection")
	assert.Zero(t, statusOf(client.Head(url)), "on a new one")
}
