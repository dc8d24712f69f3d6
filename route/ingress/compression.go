package ingress

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
)

// A Compression says which responses to compress for clients that accept an encoding.
// Package sitehttp leaves this to its caller's middleware.
type Compression struct {
	Encoding string `json:"encoding"`        // such as gzip or br
	Level    int    `json:"level,omitempty"` // 0 for the encoder's default
	// MinLength spares responses with a smaller Content-Length.
	MinLength int64 `json:"min_length,omitempty"`
	// Types lists the media types to compress. If it is empty, all are.
	Types []string `json:"types,omitempty"`
	// SkipAgents is an optional regular expression for the User-Agents to spare.
	SkipAgents string `json:"skip_agents,omitempty"`
}

func (c Compression) describe() string {
	p := phrases{c.Encoding}
	p.addIf(c.Level != 0, fmt.Sprint("level ", c.Level))
	p.addIf(c.MinLength != 0, fmt.Sprintf("from %d bytes", c.MinLength))
	p.addIf(len(c.Types) > 0, fmt.Sprint("of ", slices.Compact(slices.Sorted(slices.Values(c.Types)))))
	p.addIf(c.SkipAgents != "", fmt.Sprintf("not for agents %q", c.SkipAgents))
	return strings.Join(p, "; ")
}

func (c *compiler) checkCompression(list []Compression) {
	for i, z := range list {
		key := item("compression", i)
		if z.Encoding == "" || token.Bad(z.Encoding) >= 0 {
			c.fault(key+".encoding", "%.64q is not an encoding: write one such as gzip", z.Encoding)
		}
		if z.Level < 0 || z.MinLength < 0 {
			c.fault(key, "level is %d and min_length %d: neither may be negative", z.Level, z.MinLength)
		}
		if z.SkipAgents == "" {
			continue
		}
		if _, err := regexp.Compile(z.SkipAgents); err != nil {
			c.check(key+".skip_agents", err)
		}
	}
}
