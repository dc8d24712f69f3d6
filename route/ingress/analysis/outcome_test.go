package analysis_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
)

func TestEachProtocolDiffersFromTheOthers(t *testing.T) {
	speaking := func(protocol ingress.Protocol) entry {
		b := backend("s", 1)
		b.Protocol = protocol
		return entry{Backends: []ingress.Backend{b}}
	}
	protocols := []ingress.Protocol{"", ingress.HTTP1, ingress.HTTP2, ingress.GRPC}
	for _, before := range protocols {
		for _, after := range protocols {
			want := "protocol"
			if before == after {
				want = "proved"
			}
			got := summary(analysis.Compare(siteOf(t, speaking(before)), siteOf(t, speaking(after)), nil))
			assert.Equal(t, want, got, "%q and %q", before, after)
		}
	}
}
