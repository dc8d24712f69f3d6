package traefik

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMatchesSomeURL(t *testing.T) {
	for _, expression := range []string{`^.*$`, `^`, `(?i)^HTTP:`, `^https?://a\.example`, `^https://a\.example/?$`, `^\w+://[^/]+(/.*)?$`, `^(/a|http)`} {
		assert.True(t, matchesSomeURL(expression), expression)
	}
	for _, expression := range []string{`^/old`, `^(www\.)?a\.example/`, `^httpd\.example/`, `^https://a\.example$`, `^https:/a`, `^(/a|/b)`, `^$`} {
		assert.False(t, matchesSomeURL(expression), expression)
	}
}
