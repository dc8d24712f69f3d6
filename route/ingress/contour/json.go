package contour

// The JSON of an HTTPProxy and its parts, as the cluster has it.

import (
	"fmt"
	"time"

	"github.com/readdress/readdress/internal/jsonread"
)

// UnmarshalJSON decodes a manifest. It replaces all of p, or on an error nothing.
// A null in a list is an error, because it would stand for every request.
func (p *HTTPProxy) UnmarshalJSON(data []byte) error {
	var m struct {
		Kind     string
		Metadata struct {
			Namespace, Name   string
			CreationTimestamp time.Time
		}
		Spec *struct {
			VirtualHost *VirtualHost
			Includes    []Include
			Routes      []Route
			Unread      []string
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
	}
	return nil
}

// UnmarshalJSON decodes a virtual host. On an error v is as it was.
func (v *VirtualHost) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes how https is answered. On an error t is as it was.
func (t *TLS) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, t) }

// UnmarshalJSON decodes an include. On an error i is as it was.
func (i *Include) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, i) }

// UnmarshalJSON decodes a condition. On an error c is as it was.
func (c *Condition) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, c) }

// UnmarshalJSON decodes a condition on a value. On an error v is as it was.
func (v *ValueCondition) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes a route. On an error r is as it was.
func (r *Route) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }

// UnmarshalJSON decodes a service. On an error s is as it was.
func (s *Service) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, s) }

// UnmarshalJSON decodes how a certificate is verified. On an error v is as it was.
func (v *Validation) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, v) }

// UnmarshalJSON decodes a policy. On an error p is as it was.
func (p *PathRewritePolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a replacement. On an error r is as it was.
func (r *ReplacePrefix) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }

// UnmarshalJSON decodes a policy. On an error p is as it was.
func (p *RequestRedirectPolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a policy. On an error p is as it was.
func (p *HeadersPolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, p) }

// UnmarshalJSON decodes a header field. On an error h is as it was.
func (h *HeaderValue) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, h) }

// UnmarshalJSON decodes a policy. On an error c is as it was.
func (c *CookieRewritePolicy) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, c) }

// UnmarshalJSON decodes the new value of an attribute. On an error r is as it was.
func (r *Rewrite) UnmarshalJSON(data []byte) error { return jsonread.Unmarshal(data, r) }
