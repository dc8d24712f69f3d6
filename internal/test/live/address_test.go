package live

import (
	"net"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReservedAddressIsGivenToNobodyElse(t *testing.T) {
	addr := ReserveAddr(t)
	assert.Less(t, netip.MustParseAddrPort(addr).Port(), uint16(32768), "the system could assign this port")
	_, err := reserve(addr)
	assert.Error(t, err)

	listener, err := net.Listen("tcp", addr)
	require.NoError(t, err)
	listener.Close()
}

func TestAddressWithAListenerIsNotReserved(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	_, err = reserve(listener.Addr().String())
	assert.Error(t, err)
}
