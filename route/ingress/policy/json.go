package policy

// The JSON of a Policy.

import (
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"slices"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/names"
)

// MarshalJSON writes an object whose key for the Spec is its kind, such as
// {"access": {"allow": ["192.0.2.0/24"]}, "handled": true}.
func (p Policy) MarshalJSON() ([]byte, error) {
	if p.Spec == nil {
		return nil, p.Validate()
	}
	out := map[string]any{p.Spec.Kind(): p.Spec}
	if p.Origin != "" {
		out["origin"] = p.Origin
	}
	if p.Handled {
		out["handled"] = true
	}
	return json.Marshal(out)
}

// UnmarshalJSON reads the output of MarshalJSON. A network can also be a single address. An unknown
// kind or field is an error, because ignoring it could open a route. On an error p is unchanged.
func (p *Policy) UnmarshalJSON(data []byte) error {
	var object jsonread.Value
	if err := jsonread.Unmarshal(data, &object); err != nil {
		return err
	}
	if kind := object.Kind(); kind != jsonread.Object && kind != jsonread.Null {
		return object.Errorf("the policy is %v: write an object whose key is its kind, such as access", kind)
	}
	var out Policy
	for _, m := range object.Members() {
		if err := out.readMember(m); err != nil {
			return err
		}
	}
	if out.Spec == nil {
		return out.Validate()
	}
	*p = out
	return nil
}

func (p *Policy) readMember(m jsonread.Member) error {
	read, isKind := specReaders[m.Name]
	switch {
	case m.Name == "origin":
		return within(m, jsonread.Decode(m.Value, &p.Origin))
	case m.Name == "handled":
		return within(m, jsonread.Decode(m.Value, &p.Handled))
	case !isKind:
		return m.Key.Errorf("%.64q is not a kind of policy: %s", m.Name, names.Advice(m.Name, slices.Sorted(maps.Keys(specReaders))))
	case p.Spec != nil:
		return m.Key.Errorf("the policy has both %s and %s: write one policy for each", p.Spec.Kind(), m.Name)
	}
	spec, err := read(m.Value)
	if err != nil {
		return within(m, err)
	}
	p.Spec = spec
	return locate(m, spec.Validate())
}

// within puts the name of m before the path of err, which is nil or comes from decoding its value.
func within(m jsonread.Member, err error) error {
	if e, ok := errors.AsType[*jsonread.Error](err); ok {
		return &jsonread.Error{Offset: e.Offset, Path: jsonread.Join(m.Name, e.Path), Err: e.Err}
	}
	return err
}

// locate gives err, which is nil or comes from Validate, the place in m of the key that it is about.
// If that key is missing, the place is the object that lacks it.
func locate(m jsonread.Member, err error) error {
	if err == nil {
		return nil
	}
	value, path := m.Value, m.Name
	for e, ok := err.(*keyError); ok && value.Get(e.key).Exists(); e, ok = e.err.(*keyError) {
		value, path = value.Get(e.key), jsonread.Join(path, e.key)
	}
	return &jsonread.Error{Offset: value.Offset, Path: path, Err: err}
}

// specReaders decode the value of each kind. Those of guards refuse a repeated key, whose second
// value would silently replace the first.
var specReaders = map[string]func(jsonread.Value) (Spec, error){
	"access":             readAccess,
	"client_certificate": readPlain[ClientCertificate],
	"header_block":       readPlain[HeaderBlock],
	"rate_limit":         readRateLimit,
	"connection_limit":   readConnectionLimit,
	"opaque":             readPlain[Opaque],
}

func readPlain[T any, P interface {
	*T
	Spec
}](v jsonread.Value) (Spec, error) {
	spec := new(T)
	return P(spec), jsonread.DecodeOnce(v, spec)
}

func readAccess(v jsonread.Value) (Spec, error) {
	var in struct {
		Allow networksJSON `json:"allow"`
		Deny  networksJSON `json:"deny"`
		Access
	}
	err := jsonread.DecodeOnce(v, &in)
	in.Access.Allow, in.Access.Deny = in.Allow.networks(), in.Deny.networks()
	if err == nil && in.Access.isEmpty() { // Validate would blame the list of an annotation
		err = v.Errorf("nobody is kept out: write allow, deny, basic or external")
	}
	return new(in.Access), err
}

func readRateLimit(v jsonread.Value) (Spec, error) {
	var in struct {
		RateLimit
		Exempt networksJSON `json:"exempt"`
	}
	err := jsonread.DecodeStrict(v, &in)
	in.Limit.Exempt = in.Exempt.networks()
	return new(in.RateLimit), err
}

func readConnectionLimit(v jsonread.Value) (Spec, error) {
	var in struct {
		ConnectionLimit
		Exempt networksJSON `json:"exempt"`
	}
	err := jsonread.DecodeStrict(v, &in)
	in.Limit.Exempt = in.Exempt.networks()
	return new(in.ConnectionLimit), err
}

// networksJSON is read in place of Networks, whose elements would report errors in Go's terms.
type networksJSON []networkJSON

func (list networksJSON) networks() Networks {
	if list == nil {
		return nil
	}
	out := make(Networks, len(list))
	for i, n := range list {
		out[i] = netip.Prefix(n)
	}
	return out
}

type networkJSON netip.Prefix

func (n *networkJSON) UnmarshalText(text []byte) error {
	p, err := parseNetwork(string(text))
	*n = networkJSON(p)
	return err
}
