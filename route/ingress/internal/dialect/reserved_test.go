package dialect

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// Otherwise diff -harmless would accept a guard. One annotation of a gateway such as Skipper can hold
// a login or a harmless filter, so diff looks at its value instead of reserving its prefix.
func TestEveryGuardIsReserved(t *testing.T) {
	for key, list := range guards {
		isOfGateway := slices.Contains(controllersOf(gateways), list[0].of)
		assert.Equal(t, !isOfGateway, controllers.IsReserved(key), key)
	}
}
