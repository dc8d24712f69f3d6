package compat

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// TestBackendsOfTraefik checks that convert warns of just those Services for which Traefik answers 500.
func TestBackendsOfTraefik(t *testing.T) {
	testcluster.Require(t, "traefik")
	plain := testcluster.NewBackend("plain", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(plain.Close)
	const headless, external = "clusterIP: None", "type: ExternalName, externalName: 127.0.0.1"
	backends := []struct {
		name, kind, portName, more string
		port                       int
		status                     string
	}{
		{"usual", headless, "http", "", 80, "200"},
		{"suffix", headless, "web-https", "", 8443, "200"},
		{"mended", headless, "https", "appProtocol: http", 443, "200"},
		{"sockets", headless, "https", "appProtocol: kubernetes.io/ws", 443, "200"},
		{"external", external, "http", "", plain.Port, "500"},
		{"number", headless, "web", "", 443, "500"},
		{"name", headless, "https", "", 80, "500"},
		{"prefix", headless, "https-web", "", 80, "500"},
		{"declared", headless, "web", "appProtocol: https", 80, "500"},
		{"unknown", headless, "web", "appProtocol: tcp", 80, "500"},
		{"udp-last", headless, "web", "", 80, "200"},
		{"udp-first", headless, "web", "", 80, "500"},
		{"sctp-first", headless, "web", "", 80, "500"},
	}
	withOtherPort := map[string]string{
		"udp-last":   "%s, {name: other, port: 80, protocol: UDP}",
		"udp-first":  "{name: other, port: 80, protocol: UDP}, %s",
		"sctp-first": "{name: other, port: 80, protocol: SCTP}, %s",
	}
	var services, ingresses generator
	for _, b := range backends {
		ports := fmt.Sprintf("{name: %s, port: %d, %s}", b.portName, b.port, b.more)
		if format, ok := withOtherPort[b.name]; ok {
			ports = fmt.Sprintf(format, ports)
			services.object("discovery.k8s.io/v1", "EndpointSlice", b.name+"-other, labels: {kubernetes.io/service-name: "+b.name+"}",
				"addressType: FQDN, ports: [{name: other, port: %d}], endpoints: [{addresses: [127.0.0.1], conditions: {ready: true}}]", plain.Port)
		}
		services.object("v1", "Service", b.name, "spec: {%s, ports: [%s]}", b.kind, ports)
		services.endpointSlice(b.name, b.portName, plain.Port)
		ingresses.object("networking.k8s.io/v1", "Ingress", b.name, "spec: {ingressClassName: nginx, rules: [{host: %[1]s.test, "+
			"http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: %d}}}}]}}]}", b.name, b.port)
	}
	addrs := testcluster.FreeAddrs(2)
	output, summary := convert(t, services.String()+ingresses.String(), addrs)
	proxy := startTraefik(t, testcluster.New(t), prerequisites(t)+services.String()+"---\n"+output, addrs, false, "http://usual.test/")

	for _, b := range backends {
		got, err := proxy.ask(t.Context(), "GET", "http://"+b.name+".test/", "")
		require.NoError(t, err)
		assert.Equal(t, b.status, got[:3], b.name)
		isWarnedOf := strings.Contains(summary, fmt.Sprintf("needs a person: Ingress default/%s: convert-target", b.name))
		assert.Equal(t, b.status == "500", isWarnedOf, "%s:\n%s", b.name, summary)
	}
}
