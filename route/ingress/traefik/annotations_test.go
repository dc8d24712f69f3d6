package traefik

import (
	"testing"

	"github.com/readdress/readdress/route/ingress/internal/dialecttest"
)

func TestAnnotations(t *testing.T) { dialecttest.Check(t, "traefik", ingressTable) }
