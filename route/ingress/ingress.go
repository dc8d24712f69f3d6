package ingress

// Ingress: the manifest, as the JSON of the cluster has it.

import (
	"cmp"
	"fmt"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// An Ingress holds the routing fields of a networking.k8s.io/v1 Ingress. Decode
// it with encoding/json, which also accepts v1beta1's serviceName and
// servicePort. Null and missing fields become zero values, and other fields are
// ignored.
type Ingress struct {
	Namespace, Name string
	Created         time.Time // metadata.creationTimestamp; zero: not known
	Annotations     map[string]string
	ClassName       string // spec.ingressClassName
	Rules           []Rule
	Default         *BackendRef // spec.defaultBackend, or nil
	TLS             []TLS
}

// A Rule is one of spec.rules: paths for one host, "" for every host. A null
// rule is the zero Rule, so that indexes are those of the manifest.
type Rule struct {
	Host  string
	Paths []Path
}

// A Path is one of http.paths. A null one is the zero Path.
type Path struct {
	Path    string // "" if absent or null
	Type    string // pathType as written: Exact, Prefix, ImplementationSpecific or ""
	Backend *BackendRef
}

// A BackendRef names a port of a Service, or an object of another kind.
type BackendRef struct {
	Service    string
	Port       int    // 0 if it is named or absent
	PortName   string // "" if it is a number or absent
	IsResource bool   // whether backend.resource is set; see Resource
	Resource   ObjectRef
}

// TLS is one of spec.tls.
type TLS struct {
	Hosts  []string
	Secret string
}

// At returns the Source for a rule and path index, either of which may be -1.
// An empty namespace becomes "default".
func (in *Ingress) At(rule, path int, part string) Source {
	return Source{Kind: "Ingress", Namespace: in.namespace(), Name: in.Name, Rule: rule, Path: path, Part: part}
}

func (in *Ingress) namespace() string { return cmp.Or(in.Namespace, "default") }

// Source returns the Source of the object as a whole.
func (in *Ingress) Source() Source { return in.At(-1, -1, "") }

type ingressJSON struct {
	Kind     string
	Metadata struct {
		Namespace, Name   string
		CreationTimestamp timestamp
		Annotations       map[string]*string
	}
	Spec struct {
		IngressClassName string
		DefaultBackend   *backendJSON
		Backend          *backendJSON // v1beta1
		Rules            []struct {
			Host string
			HTTP struct{ Paths []pathJSON }
		}
		TLS []struct {
			Hosts      []*string
			SecretName string
		}
	}
}

type pathJSON struct {
	Path, PathType string
	Backend        *backendJSON
}

type backendJSON struct {
	Service *struct {
		Name string
		Port ServicePort
	}
	Resource    *struct{ APIGroup, Kind, Name string }
	ServiceName string         // v1beta1
	ServicePort jsonread.Value // v1beta1: a number or a name
}

// UnmarshalJSON decodes a manifest. It replaces all of in, or on an error
// nothing. The error of a value of the wrong type names its field.
func (in *Ingress) UnmarshalJSON(data []byte) error {
	var m ingressJSON
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("ingress: %w", err)
	}
	if m.Kind != "" && m.Kind != "Ingress" {
		return fmt.Errorf("ingress: kind is %.64q: only an Ingress can be decoded into one", m.Kind)
	}
	out := Ingress{
		Namespace: m.Metadata.Namespace,
		Name:      m.Metadata.Name,
		Created:   time.Time(m.Metadata.CreationTimestamp),
		ClassName: m.Spec.IngressClassName,
	}
	if n := len(m.Metadata.Annotations); n > 0 {
		out.Annotations = make(map[string]string, n)
	}
	for key, value := range m.Metadata.Annotations {
		if value != nil {
			out.Annotations[key] = *value
		}
	}
	var err error
	if out.Default, err = cmp.Or(m.Spec.DefaultBackend, m.Spec.Backend).ref(); err != nil {
		return fmt.Errorf("ingress: spec.defaultBackend: %w", err)
	}
	for i, r := range m.Spec.Rules {
		rule := Rule{Host: r.Host}
		for j, p := range r.HTTP.Paths {
			backend, err := p.Backend.ref()
			if err != nil {
				return fmt.Errorf("ingress: spec.rules[%d].http.paths[%d].backend: %w", i, j, err)
			}
			rule.Paths = append(rule.Paths, Path{Path: p.Path, Type: p.PathType, Backend: backend})
		}
		out.Rules = append(out.Rules, rule)
	}
	for _, t := range m.Spec.TLS {
		tls := TLS{Secret: t.SecretName}
		for _, host := range t.Hosts {
			if host != nil {
				tls.Hosts = append(tls.Hosts, *host)
			}
		}
		out.TLS = append(out.TLS, tls)
	}
	*in = out
	return nil
}

func (b *backendJSON) ref() (*BackendRef, error) {
	switch {
	case b == nil:
		return nil, nil
	case b.Service != nil:
		return &BackendRef{Service: b.Service.Name, Port: b.Service.Port.Number, PortName: b.Service.Port.Name}, nil
	case b.Resource != nil:
		return &BackendRef{
			IsResource: true,
			Resource:   ObjectRef{Group: b.Resource.APIGroup, Kind: b.Resource.Kind, Name: b.Resource.Name},
		}, nil
	case b.ServiceName == "":
		return nil, nil
	}
	ref := &BackendRef{Service: b.ServiceName, PortName: b.ServicePort.Text()}
	if b.ServicePort.Kind() != jsonread.String && jsonread.Decode(b.ServicePort, &ref.Port) != nil {
		return nil, b.ServicePort.Errorf("servicePort: write the number or the name of a port")
	}
	return ref, nil
}

// A timestamp is a time that may be written as an empty string.
type timestamp time.Time

func (t *timestamp) UnmarshalText(text []byte) error {
	if len(text) > 0 && (*time.Time)(t).UnmarshalText(text) != nil {
		return fmt.Errorf("%.64q: write a time as in 2026-01-02T03:04:05Z", text)
	}
	return nil
}
