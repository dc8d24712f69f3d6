package dialect

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// Otherwise diff -harmless would accept a guard. Releases accept the prefixes of the gateways, so diff
// asks about each of their annotations instead.
func TestEveryGuardIsReserved(t *testing.T) {
	for key, list := range guards {
		isOfGateway := slices.Contains(controllersOf(gateways), list[0].of)
		assert.Equal(t, !isOfGateway, controllers.IsReserved(key), key)
	}
}
