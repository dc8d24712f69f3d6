package gateway

// BackendTLSPolicies, and what they make of a backend.

import (
	"cmp"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
)

// A BackendTLSPolicy requires verified TLS for the connections to some Services.
// Decode it with encoding/json, and pass it in [Options].
type BackendTLSPolicy struct {
	Namespace, Name string // an absent namespace is "default"

	created string
	spec    jsonread.Value
}

// UnmarshalJSON decodes a manifest. It accepts an invalid spec, which is reported for
// the backends that it targets, so that they are not reached without TLS.
func (p *BackendTLSPolicy) UnmarshalJSON(data []byte) error {
	var m struct{ Metadata, Spec jsonread.Value }
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("gateway: %w", err)
	}
	text := func(field string) string { return m.Metadata.Get(field).Text() }
	*p = BackendTLSPolicy{text("namespace"), text("name"), text("creationTimestamp"), m.Spec}
	return nil
}

func (p *BackendTLSPolicy) source() ingress.Source {
	return ingress.Source{Kind: "BackendTLSPolicy", Namespace: cmp.Or(p.Namespace, "default"), Name: p.Name}.Object()
}

// targets returns the Services of p, with the sectionName as their PortName.
func (p *BackendTLSPolicy) targets() (list []ingress.Service) {
	targets := cmp.Or(p.spec.Get("targetRefs"), p.spec.Get("targetRef")) // v1alpha2 has a single one
	for _, item := range append(targets.Items(), targets) {
		ref := objectRef(item, p.source().Namespace)
		if ref.Name != "" && strings.EqualFold(cmp.Or(ref.Kind, "Service"), "Service") && !strings.Contains(ref.Group, ".") {
			list = append(list, ingress.Service{Namespace: ref.Namespace, Name: ref.Name, PortName: item.Get("sectionName").Text()})
		}
	}
	return list
}

// A tlsPolicy is a BackendTLSPolicy that is read when a backend first needs it.
type tlsPolicy struct {
	source ingress.Source
	read   func() (tlsSettings, error)
}

type tlsSettings struct {
	serverName string
	verify     *ingress.Verification
}

// tlsPolicies has the policy in force for a Service, or for one of its named ports.
type tlsPolicies map[ingress.Service]*tlsPolicy

// These are the PortNames under which a Service has the first policy for any one port,
// and the first for a port that it lacks.
const (
	somePort    = "*"
	missingPort = "?"
)

// indexTLS gives each target the oldest of its policies, and then the first by name.
func indexTLS(list []*BackendTLSPolicy, c *ingress.Cluster) tlsPolicies {
	list = slices.DeleteFunc(slices.Clone(list), func(p *BackendTLSPolicy) bool { return p == nil })
	if len(list) == 0 {
		return nil
	}
	slices.SortFunc(list, func(a, b *BackendTLSPolicy) int {
		return cmp.Or(cmp.Compare(a.created, b.created), cmp.Compare(a.Name, b.Name))
	})
	index, known := make(tlsPolicies), make(bundles)
	for _, from := range list {
		source := from.source()
		p := &tlsPolicy{source, sync.OnceValues(func() (tlsSettings, error) { return readTLS(from.spec, source.Namespace, c, known) })}
		for _, s := range from.targets() {
			index[s] = cmp.Or(index[s], p)
			if s.PortName != "" {
				if lacksPort(s, c) {
					s.PortName = missingPort
					index[s] = cmp.Or(index[s], p)
				}
				s.PortName = somePort
				index[s] = cmp.Or(index[s], p)
			}
		}
	}
	return index
}

// lacksPort reports whether c knows the ports of s, and none has its PortName.
func lacksPort(s ingress.Service, c *ingress.Cluster) bool {
	if c == nil || c.Service == nil {
		return false
	}
	info, _ := c.Service(s.Namespace, s.Name)
	return len(info.Ports) > 0 && !slices.ContainsFunc(info.Ports, func(p ingress.ServicePort) bool { return p.Name == s.PortName })
}

// apply applies the policy for b, if there is one.
func (index tlsPolicies) apply(at field, b *ingress.Backend, c *ingress.Cluster) {
	if index == nil || b.Invalid {
		return
	}
	whole := ingress.Service{Namespace: b.Service.Namespace, Name: b.Service.Name}
	port := whole
	port.PortName = somePort
	if known, ok := portOf(b, c); ok {
		port.PortName = known.Name
	} else if p := index[port]; p != nil {
		at.Warn(CodeBackend, at.origin(), "%.256v is for a named port, which is assumed to be this one: provide Service %s", p.source, whole.Name)
	}
	missing := whole
	missing.PortName = missingPort
	if p := index[missing]; p != nil && index[port] == nil {
		at.Warn(CodeBackend, at.origin(), "%.256v does not secure this backend, because its sectionName names no port of Service %s: "+nameAPort, p.source, whole.Name)
	}
	p := cmp.Or(index[port], index[whole])
	if p == nil {
		return
	}
	settings, err := p.read()
	b.Scheme, b.SNI, b.Verify, b.Invalid = "https", settings.serverName, settings.verify, err != nil
	if err != nil {
		at.Error(CodeBackend, at.origin(), "%.256v: %v; the backend's share is answered with 500", p.source, err).Status = 500
		at.Relate(p.source)
	}
}

const nameAPort = "write the name of a port; without sectionName, the policy applies to all ports that have none of their own"

func readTLS(spec jsonread.Value, namespace string, c *ingress.Cluster, known bundles) (tlsSettings, error) {
	var in struct {
		Hostname, WellKnownCACertificates string
		CACertificateRefs                 []ingress.ObjectRef
		SubjectAltNames                   []struct{ Type, Hostname, URI string }
		Unread                            []string
	}
	if !spec.Get("validation").Exists() {
		return tlsSettings{}, errors.New("validation is absent: write it, with a hostname and a CA")
	}
	err := jsonread.Decode(spec.Get("validation"), &in)
	name, nameErr := preciseHostname(in.Hostname)
	switch refs := len(in.CACertificateRefs); {
	case err != nil:
	case in.Unread != nil:
		err = fmt.Errorf("there is no field %.64q: correct its name or indentation, because without it other certificates may be accepted", in.Unread[0])
	case nameErr != nil:
		err = fmt.Errorf("hostname: %w", nameErr)
	case refs == 0 && in.WellKnownCACertificates != "System", refs > 0 && in.WellKnownCACertificates != "":
		err = errors.New("the CA is unclear: write either caCertificateRefs or wellKnownCACertificates: System")
	case refs > 8 || len(in.SubjectAltNames) > 5:
		err = errors.New("a list is too long: write at most 8 caCertificateRefs and 5 subjectAltNames")
	}
	if err != nil {
		return tlsSettings{}, fmt.Errorf("validation: %w", err)
	}
	v := new(ingress.Verification)
	if v.CA, err = known.read(in.CACertificateRefs, namespace, c); err != nil {
		return tlsSettings{}, err
	}
	for i, n := range in.SubjectAltNames {
		switch {
		case n.Type == "Hostname" && n.Hostname != "":
			v.Hosts = append(v.Hosts, n.Hostname)
		case n.Type == "URI" && n.URI != "":
			v.URIs = append(v.URIs, n.URI)
		default:
			return tlsSettings{}, fmt.Errorf("subjectAltNames[%d] is invalid: write type Hostname with a hostname, or URI with a uri", i)
		}
	}
	return tlsSettings{name, v}, nil
}

// bundles holds the certificates of each list of references once, however many policies have it.
type bundles map[string]string

func (known bundles) read(refs []ingress.ObjectRef, namespace string, c *ingress.Cluster) (string, error) {
	key := fmt.Sprintf("%q %#v", namespace, refs)
	all, ok := known[key]
	if ok {
		return all, nil
	}
	for _, ref := range refs {
		ref.Namespace = namespace
		ca, found := resolveCA(ref, c, "InvalidKind")
		if !found.holds() {
			return "", &cause.Missing{Ref: cause.Ref(ref), Err: refError{found}}
		}
		all += ca
	}
	known[key] = all
	return all, nil
}

// resolveCA returns the certificates in an object, and the condition ResolvedRefs.
// badKind is its reason for a kind of object that cannot have any.
func resolveCA(ref ingress.ObjectRef, c *ingress.Cluster, badKind string) (string, Condition) {
	reason := "InvalidCACertificateRef"
	if ref.Group != "" || ref.Kind != "ConfigMap" && ref.Kind != "Secret" {
		reason = badKind
	} else if ca := readCA(ref, c); ca != "" {
		return ca, met(resolvedRefs)
	}
	return "", unmet(resolvedRefs, reason, "there is no certificate in %.256v: provide a ConfigMap or a Secret with PEM under ca.crt", ref)
}

// A refError is a false condition ResolvedRefs.
type refError struct{ Condition }

func (e refError) Error() string { return e.Message }

// readCA returns the certificates under ca.crt in an object. It leaves out all else,
// such as a private key, because entries are printed and stored.
func readCA(ref ingress.ObjectRef, c *ingress.Cluster) string {
	o := lookup[struct{ Data, StringData map[string]string }](c, ref)
	text := o.Data["ca.crt"]
	if ref.Kind == "Secret" {
		decoded, _ := base64.StdEncoding.DecodeString(text) // what is not base64 has no certificate
		text = cmp.Or(o.StringData["ca.crt"], string(decoded))
	}
	var certificates []byte
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			certificates = append(certificates, pem.EncodeToMemory(block)...)
		}
	}
	return string(certificates)
}
