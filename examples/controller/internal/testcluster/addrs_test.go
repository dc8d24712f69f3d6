package testcluster

import (
	"net"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// Among this many ports that were chosen without a reservation, about eight would repeat.
func TestAnAddressIsGivenOutOnce(t *testing.T) {
	const count = 500
	given := make(map[string]bool)
	for range count {
		given[FreeAddrs(1)[0]] = true
	}
	require.Equal(t, count, len(given))
}

func TestAnAddressStaysReservedWhileItsServerRestarts(t *testing.T) {
	addr := FreeAddrs(1)[0]
	for range 2 {
		runtime.GC() // It closes the sockets to which nothing refers.
		require.Error(t, reserve(addr))

		listener, err := net.Listen("tcp", addr)
		require.NoError(t, err)
		require.NoError(t, listener.Close())
	}
}

func TestAnAddressWithAListenerIsNotReserved(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	require.Error(t, reserve(listener.Addr().String()))
}
