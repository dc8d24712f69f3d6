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

func TestHeaderOperationMovesBehindATemplate(t *testing.T) {
	templates := []ingress.HeaderTemplate{{Name: "X-Site", Value: "$host"}}
	for _, c := range []struct {
		op      ingress.HeaderOp
		differs bool
	}{
		{ingress.HeaderOp{Op: ingress.RemoveHeader, Name: "x-site"}, true},
		{ingress.HeaderOp{Op: ingress.AddHeader, Name: "X-Site", Value: "a"}, true},
		{ingress.HeaderOp{Op: ingress.RemoveHeader, Name: "X-Other"}, false},
	} {
		ops := []ingress.HeaderOp{c.op}
		ofRequest, ofResponse := backend("s", 1), backend("s", 1)
		ofRequest.RequestHeaders, ofResponse.ResponseHeaders = ops, ops
		for want, pair := range map[string][2]entry{
			"request headers": {
				{RequestTemplates: templates, RequestHeaders: ops, Backends: []ingress.Backend{backend("s", 1)}},
				{RequestTemplates: templates, Backends: []ingress.Backend{ofRequest}},
			},
			"response headers": {
				{ResponseTemplates: templates, ResponseHeaders: ops, Backends: []ingress.Backend{backend("s", 1)}},
				{ResponseTemplates: templates, Backends: []ingress.Backend{ofResponse}},
			},
		} {
			if !c.differs {
				want = "proved"
			}
			assert.Equal(t, want, summary(analysis.Compare(siteOf(t, pair[0]), siteOf(t, pair[1]), nil)), c.op)
		}
	}
}
