package convert

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

const externalName = "type: ExternalName, externalName: web.example"

const (
	udpFirst = "ports: [{name: quic, port: 80, protocol: UDP}, {name: web, port: 80}]"
	tcpFirst = "ports: [{name: web, port: 80}, {name: quic, port: 80, protocol: UDP}]"
)

func service(name, spec string) string {
	return "---\n{apiVersion: v1, kind: Service, metadata: {name: " + name + "}, spec: {" + spec + "}}\n"
}

// toPort returns an Ingress for a port of the Service web, such as "number: 443", and that Service unless spec is empty.
func toPort(port, annotations, spec string) string {
	text := strings.Replace(nginxIngress("web", "/", annotations), "number: 80", port, 1)
	if spec == "" {
		return text
	}
	return text + service("web", spec)
}

func targetWarnings(r *Result) (messages []string) {
	for _, d := range r.Findings {
		if d.Code == string(CodeTarget) {
			messages = append(messages, d.Message())
		}
	}
	return messages
}

// Real Traefik gets the same kinds of Service in examples/controller/compat.
func TestBackendsThatTraefikRefuses(t *testing.T) {
	for _, c := range []struct{ port, annotations, spec, want string }{
		{"number: 80", "", externalName, "it is an ExternalName: route to"},
		{"number: 80", `@force-ssl-redirect: "true"`, externalName + ", ports: [{port: 80}]", "it is an ExternalName"},
		{"number: 443", "@backend-protocol: HTTPS", externalName, "it is an ExternalName"},
		{"number: 443", "", "ports: [{port: 443, targetPort: 8080}]", "TLS for that number: set appProtocol: http on"},
		{"number: 443", "", "", "unless it has that, and include the Service in the files"},
		{"number: 443", "@backend-protocol: GRPC", "ports: [{port: 443}]", "set appProtocol: kubernetes.io/h2c"},
		{"number: 80", "", "ports: [{name: https, port: 80}]", "whose name begins with https"},
		{"name: https-web", "", "ports: [{name: https-web, port: 8080}]", "whose name begins with https"},
		{"number: 80", "", "ports: [{port: 80, appProtocol: HTTPS}]", "TLS for the appProtocol HTTPS"},
		{"number: 80", "", "ports: [{port: 80, appProtocol: tcp}]", `not know the appProtocol "tcp"`},
		{"number: 80", "", udpFirst, "is for UDP: list the TCP port first"},
		{"name: web", "", udpFirst, "is for UDP"},
		{"number: 80", "@backend-protocol: HTTPS", udpFirst, "can answer 500 or 502"},
		{"number: 80", "", strings.Replace(udpFirst, "UDP", "SCTP", 1), "is for SCTP"},

		{"number: 80", "", "", ""},
		{"number: 80", "", tcpFirst, ""},
		{"name: web", "", tcpFirst, ""},
		{"number: 80", "", "ports: [{name: dns, port: 53, protocol: UDP}, {name: web, port: 80, protocol: TCP}]", ""},
		{"number: 80", "", "ports: [{name: https, port: 443}, {name: web-https, port: 80, targetPort: 443}]", ""},
		{"number: 80", "", "ports: [{name: web, port: 80, targetPort: https}]", ""},
		{"number: 443", "", "ports: [{name: https, port: 443, appProtocol: http}]", ""},
		{"number: 443", "@backend-protocol: HTTPS", "ports: [{name: https, port: 443}]", ""},
		{"number: 443", `@permanent-redirect: "https://b.example/"`, externalName, ""},
	} {
		r := mustRun(t, toPort(c.port, c.annotations, c.spec), engine.Options{Compat: true}, Options{Target: "traefik", Verify: true})
		warnings := targetWarnings(r)
		if c.want == "" {
			assert.Empty(t, warnings, c)
		} else if assert.Len(t, warnings, 1, c) {
			assert.Contains(t, warnings[0], c.want)
			assert.GreaterOrEqual(t, r.Verdicts()[0].Grade(), NeedsPerson, c)
		}
	}
}

func TestWithoutATargetSuchBackendsGetOnlyANote(t *testing.T) {
	for _, c := range []struct {
		class      Name
		spec, want string
	}{
		{"", externalName + ", ports: [{port: 443}]", "check that the new one reaches default/web"},
		{"", externalName, "does not list: add port 443 to default/web"},
		{"traefik", externalName, "it is an ExternalName"},
		{"traefik", "ports: [{port: 443}]", "Traefik uses TLS"},
		{"", "ports: [{port: 443}]", ""},
	} {
		opts := Options{Class: c.class, Certificate: Ref{Name: "tls"}, Verify: true}
		r := mustRun(t, toPort("number: 443", "", c.spec), engine.Options{Compat: true}, opts)
		assert.Equal(t, Proved, r.Worst(r.Verdicts()), "%v: %v", c, r.Findings)
		assert.Contains(t, string(r.Output), "backendRefs:", c)
		if notes := strings.Join(r.Remarks, "\n"); c.want == "" {
			assert.NotContains(t, notes, "default/web", c)
		} else {
			assert.Contains(t, notes, c.want, c)
		}
	}
}

func TestACanaryThatTraefikRefusesIsNotProved(t *testing.T) {
	canary := strings.Replace(nginxIngress("canary", "/", `@canary: "true", @canary-weight: "10"`), "name: web,", "name: next,", 1)
	text := toPort("number: 80", "", "ports: [{port: 80}]") + canary + service("next", externalName)
	verdicts := mustRun(t, text, engine.Options{Compat: true}, Options{Target: "traefik", Verify: true}).Verdicts()
	require.Len(t, verdicts, 2)
	for _, v := range verdicts {
		assert.Equal(t, NeedsPerson, v.Grade(), v.Object)
	}
}

func TestALaterComparisonTakesTheServiceFromTheNewSide(t *testing.T) {
	text, read := toPort("number: 443", "", "ports: [{port: 443}]"), engine.Options{Compat: true}
	output := "---\n" + string(mustRun(t, text, read, Options{Target: "traefik"}).Output)
	for added, isRefused := range map[string]bool{"": true, service("web", "ports: [{port: 443, appProtocol: http}]"): false} {
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, output+added, &read), &read, "traefik", false)
		require.NoError(t, err)
		namesTLS := func(g diff.Gap) bool { return strings.Contains(g.Reason, "Traefik uses TLS") }
		assert.Equal(t, isRefused, slices.ContainsFunc(parts[0].Gaps, namesTLS), added)
	}
}

func TestALaterComparisonSeesTheNewOrderOfPorts(t *testing.T) {
	text, read := toPort("number: 80", "", udpFirst), engine.Options{Compat: true}
	output := "---\n" + string(mustRun(t, text, read, Options{Target: "traefik"}).Output)
	for added, isRefused := range map[string]bool{"": true, service("web", tcpFirst): false} {
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, output+added, &read), &read, "traefik", false)
		require.NoError(t, err)
		namesUDP := func(g diff.Gap) bool { return strings.Contains(g.Reason, "is for UDP") }
		assert.Equal(t, isRefused, slices.ContainsFunc(parts[0].Gaps, namesUDP), added)
	}
}
