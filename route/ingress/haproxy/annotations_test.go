package haproxy

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) {
	dialecttest.Check(t, "haproxytech", techAnnotations)
	dialecttest.Check(t, "haproxy-ingress", communityAnnotations)
}
