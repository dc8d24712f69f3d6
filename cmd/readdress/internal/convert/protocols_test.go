package convert

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

const (
	grpcBackend = "@backend-protocol: GRPC"
	h2cPorts    = "ports: [{name: web, port: 80}, {name: rpc, port: 90, appProtocol: kubernetes.io/h2c}]"
	plainPorts  = "ports: [{name: web, port: 80}, {name: rpc, port: 90}]"
)

func TestAPortCanAskForHTTP2(t *testing.T) {
	for name, c := range map[string]struct {
		text         string
		want         Grade
		warns, notes bool
	}{
		"by number":         {text: toPort("number: 90", grpcBackend, h2cPorts), want: Proved},
		"by name":           {text: toPort("name: rpc", grpcBackend, h2cPorts), want: Proved},
		"another port":      {text: toPort("number: 80", grpcBackend, h2cPorts), want: Different, warns: true},
		"no Service":        {text: toPort("number: 90", grpcBackend, ""), want: Different, warns: true},
		"another namespace": {text: toPort("number: 90", grpcBackend, plainPorts) + service("web, namespace: b", h2cPorts), want: Different, warns: true},
		"TLS is still lost": {text: toPort("number: 90", "@backend-protocol: GRPCS", h2cPorts), want: Different},
		"a plain backend":   {text: toPort("name: rpc", "", h2cPorts), want: Proved, notes: true},
		"a plain port":      {text: toPort("name: web", "", h2cPorts), want: Proved},
	} {
		for _, target := range []Target{"", "traefik"} {
			r := mustRun(t, c.text, engine.Options{Compat: true}, Options{Target: target, Verify: true})
			assert.Equal(t, c.want, r.Worst(r.Verdicts()), name)
			assert.Equal(t, c.warns, strings.Contains(fmt.Sprint(r.Findings), "expects HTTP/2"), name)
			assert.Equal(t, c.notes, strings.Contains(fmt.Sprint(r.Remarks), "will use HTTP/2"), name)
		}
	}
}

func TestGRPCNeedsTheFeatureForH2C(t *testing.T) {
	r := mustRun(t, toPort("name: rpc", grpcBackend, h2cPorts), engine.Options{}, Options{})
	assert.Contains(t, r.Features, "HTTPRouteBackendProtocolH2C")
}

func TestALaterComparisonPrefersTheProtocolOfTheNewSide(t *testing.T) {
	for _, c := range []struct {
		annotations, was, now string
		differs               bool
	}{
		{grpcBackend, h2cPorts, "", false},
		{grpcBackend, h2cPorts, h2cPorts, false},
		{grpcBackend, plainPorts, h2cPorts, false},
		{grpcBackend, plainPorts, "", true},
		{grpcBackend, h2cPorts, plainPorts, true},
		{"", h2cPorts, "", false},
		{"", h2cPorts, plainPorts, false},
		{"", plainPorts, h2cPorts, true},
	} {
		text, read := toPort("number: 90", c.annotations, c.was), engine.Options{Compat: true}
		output := "---\n" + string(mustRun(t, text, read, Options{}).Output)
		if c.now != "" {
			output += service("web", c.now)
		}
		_, parts, err := Against(mustLoad(t, text, &read), mustLoad(t, output, &read), &read, "", false)
		require.NoError(t, err)
		require.NoError(t, parts[0].Run(diff.Sample{N: 100, Seed: 1}))
		assert.Equal(t, c.differs, parts[0].Different > 0, c)
	}
}
