package endpoints

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
)

func backend(name string) *ingress.Backend {
	return &ingress.Backend{Service: ingress.Service{Namespace: "default", Name: name, Port: 80}}
}

func TestLookup(t *testing.T) {
	const (
		ports       = `"ports": [{"name": "dns", "port": 80, "protocol": "UDP"}, {"name": "http", "port": 80}]`
		external    = ports + `, "type": "ExternalName", "externalName": "web.example"`
		ready       = `{"addresses": ["192.0.2.1", "192.0.2.9"]}`
		starting    = `{"addresses": ["192.0.2.2"], "conditions": {"ready": false}}`
		terminating = `{"addresses": ["192.0.2.3"], "conditions": {"ready": false, "serving": true, "terminating": true}}`
		stopped     = `{"addresses": ["192.0.2.4"], "conditions": {"ready": false, "serving": false, "terminating": true}}`
	)
	slice := func(family string, port int, endpoints ...string) string {
		return fmt.Sprintf(`"addressType": %q, "ports": [{"name": "dns", "port": 53}, {"name": "http", "port": %d}], "endpoints": [%s]`,
			family, port, strings.Join(endpoints, ","))
	}
	v4, v6 := slice("IPv4", 81, ready), slice("IPv6", 81, `{"addresses": ["2001:db8::1"]}`)
	for _, c := range []struct {
		name, spec    string
		slices        []string
		externalNames bool
		want          string
	}{
		{"ready", ports, []string{slice("IPv4", 81, ready, starting, terminating, stopped)}, false, "192.0.2.1:81"},
		{"terminating", ports, []string{slice("IPv4", 81, starting, terminating, stopped)}, false, "192.0.2.3:81"},
		{"none serves", ports, []string{slice("IPv4", 81, starting, stopped)}, false, ""},
		{"target ports differ", ports, []string{slice("IPv4", 82, ready), v4}, false, "192.0.2.1:81 192.0.2.1:82"},
		{"duplicate", ports, []string{v4, v4}, false, "192.0.2.1:81"},
		{"dual stack", ports, []string{v4, v6}, false, "192.0.2.1:81"},
		{"IPv6 first", ports + `, "ipFamilies": ["IPv6", "IPv4"]`, []string{v4, v6}, false, "[2001:db8::1]:81"},
		{"only the other family", ports, []string{v6}, false, "[2001:db8::1]:81"},
		{"FQDN", ports, []string{slice("FQDN", 81, ready)}, false, ""},
		{"invalid", ports, []string{slice("IPv4", 70000, ready), slice("IPv4", 81, `{}`, `null`, `{"addresses": ["x"]}`)}, false, ""},
		{"unknown port", `"ports": [{"name": "http", "port": 8080}]`, []string{v4}, false, ""},
		{"external name refused", external, []string{v4}, false, ""},
		{"external name allowed", external, []string{v4}, true, "web.example:80"},
	} {
		t.Run(c.name, func(t *testing.T) {
			x := Index{ExternalNames: c.externalNames}
			var service Service
			require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "web"}, "spec": {`+c.spec+`}}`), &service))
			x.SetService(&service)
			for i, fields := range c.slices {
				var s Slice
				require.NoError(t, json.Unmarshal(fmt.Appendf(nil, `{"metadata": {"name": "%d", "labels": {"kubernetes.io/service-name": "web"}}, %s}`, i, fields), &s))
				x.SetSlice(&s)
			}
			b := backend("web")
			assert.Equal(t, c.want, strings.Join(x.Lookup(b), " "))
			assert.Zero(t, testing.AllocsPerRun(10, func() { x.Lookup(b) }))
			b.Service.Namespace = "other"
			assert.Empty(t, x.Lookup(b))
		})
	}
}

func TestDecodeError(t *testing.T) {
	service, slice := Service{Name: "kept"}, Slice{Name: "kept"}
	assert.ErrorContains(t, json.Unmarshal([]byte(`{"spec": {"ports": 1}}`), &service), "spec.ports")
	assert.ErrorContains(t, json.Unmarshal([]byte(`{"ports": 1}`), &slice), "ports")
	assert.Equal(t, Service{Name: "kept"}, service)
	assert.Equal(t, Slice{Name: "kept"}, slice)
}

// TestChanges compares an Index with a plain model after each of many random changes.
func TestChanges(t *testing.T) {
	var x Index
	names, ports := []string{"a", "b", "c"}, []ingress.ServicePort{{Number: 80}}
	exists, owners := make(map[string]bool), make([]string, len(names))
	random := testseed.Rand(t, 1, 2)
	for range 2000 {
		i := random.IntN(len(names))
		switch name := names[i]; random.IntN(4) {
		case 0:
			exists[name] = true
			x.SetService(&Service{Namespace: "default", Name: name, Info: ingress.ServiceInfo{Ports: ports}})
		case 1:
			exists[name] = false
			x.DeleteService("default", name)
		case 2:
			owners[i] = names[random.IntN(len(names))]
			addr := netip.AddrFrom4([4]byte{192, 0, 2, byte(i)})
			x.SetSlice(&Slice{Namespace: "default", Name: name, Service: owners[i], Ports: ports, Ready: []netip.Addr{addr}})
		case 3:
			owners[i] = ""
			x.DeleteSlice("default", name)
		}
		for _, name := range names {
			var want []string
			for i, owner := range owners {
				if owner == name && exists[name] {
					want = append(want, fmt.Sprintf("192.0.2.%d:80", i))
				}
			}
			require.Equal(t, want, x.Lookup(backend(name)))
		}
	}
	for _, name := range names {
		x.DeleteService("default", name)
		x.DeleteSlice("default", name)
	}
	assert.Empty(t, x.services)
	assert.Empty(t, x.slices)
}
