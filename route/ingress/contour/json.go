package contour

import (
	"fmt"
	"slices"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// UnmarshalJSON decodes a manifest. It replaces all of p, or on an error nothing.
// A null in a list is an error, because it would stand for every request.
func (p *HTTPProxy) UnmarshalJSON(data []byte) error {
	var m struct {
		Kind     string
		Metadata struct {
			Namespace, Name   string
			CreationTimestamp time.Time
			Annotations       jsonread.Value
		}
		Spec *struct {
			VirtualHost      *VirtualHost
			Includes         []Include
			Routes           []Route
			IngressClassName string
			Unread           []string
		}
	}
	if err := jsonread.Unmarshal(data, &m); err != nil {
		return fmt.Errorf("contour: %w", err)
	}
	if m.Kind != "" && m.Kind != proxyKind {
		return fmt.Errorf("contour: kind is %.64q: only an HTTPProxy can be decoded into one", m.Kind)
	}
	*p = HTTPProxy{Namespace: m.Metadata.Namespace, Name: m.Metadata.Name, Created: m.Metadata.CreationTimestamp}
	if s := m.Spec; s != nil {
		p.VirtualHost, p.Includes, p.Routes, p.Unread = s.VirtualHost, s.Includes, s.Routes, s.Unread
		p.IngressClassName = s.IngressClassName
	}
	for _, a := range m.Metadata.Annotations.Members() {
		if p.Annotations == nil {
			p.Annotations = make(map[string]string)
		}
		p.Annotations[a.Name] = a.Value.Text()
	}
	p.decodeUnread(data)
	return nil
}

// decodeUnread keeps the values of the fields that Unread only names. If a guard is
// malformed, they all stay unknown and so in force.
func (p *HTTPProxy) decodeUnread(data []byte) {
	var m struct {
		Spec struct {
			VirtualHost unreadValues
			Routes      []unreadValues
		}
	}
	var raw struct {
		Spec struct {
			VirtualHost jsonread.Value
			Routes      []jsonread.Value
		}
	}
	if jsonread.Unmarshal(data, &m) != nil || jsonread.Unmarshal(data, &raw) != nil || len(m.Spec.Routes) != len(p.Routes) {
		return
	}
	for i := range p.Routes {
		if len(p.Routes[i].Unread) > 0 || slices.ContainsFunc(p.Routes[i].Conditions, Condition.hasUnread) {
			p.Routes[i].values = &m.Spec.Routes[i]
			p.Routes[i].values.whole, p.Routes[i].values.host = raw.Spec.Routes[i], raw.Spec.VirtualHost
		}
	}
	if vh := p.VirtualHost; vh != nil && (len(vh.Unread) > 0 || vh.TLS != nil && len(vh.TLS.Unread) > 0) {
		vh.values = &m.Spec.VirtualHost
		vh.values.whole, vh.values.ofHost = raw.Spec.VirtualHost, true
	}
}

// UnmarshalJSON decodes a virtual host. On an error v is unchanged.
func (v *VirtualHost) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes how https is answered. On an error t is unchanged.
func (t *TLS) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, t) }

// UnmarshalJSON decodes an include. On an error i is unchanged.
func (i *Include) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, i) }

// UnmarshalJSON decodes a condition. On an error c is unchanged.
func (c *Condition) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, c) }

// UnmarshalJSON decodes a condition on a value. On an error v is unchanged.
func (v *ValueCondition) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes a route. On an error r is unchanged.
func (r *Route) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }

// UnmarshalJSON decodes a service. On an error s is unchanged.
func (s *Service) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, s) }

// UnmarshalJSON decodes how a certificate is verified. On an error v is unchanged.
func (v *Validation) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes a policy. On an error p is unchanged.
func (p *PathRewritePolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a replacement. On an error r is unchanged.
func (r *ReplacePrefix) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }

// UnmarshalJSON decodes a policy. On an error p is unchanged.
func (p *RequestRedirectPolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a policy. On an error p is unchanged.
func (p *HeadersPolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a header field. On an error h is unchanged.
func (h *HeaderValue) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, h) }

// UnmarshalJSON decodes a policy. On an error c is unchanged.
func (c *CookieRewritePolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, c) }

// UnmarshalJSON decodes the new value of an attribute. On an error r is unchanged.
func (r *Rewrite) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }
