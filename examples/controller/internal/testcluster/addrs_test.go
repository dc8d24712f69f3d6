package testcluster

import (
	"net"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// Among this many ports that were chosen without a reservation, some would repeat.
func TestAReservedPortIsGivenToNobodyElse(t *testing.T) {
	const count = 500
	reserved := make(map[string]bool)
	for range count {
		reserved[FreeAddrs(1)[0]] = true
	}
	require.Equal(t, count, len(reserved))

	runtime.GC() // It closes the connections to which nothing refers.
	for range count {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		require.NoError(t, l.Close())
		require.False(t, reserved[l.Addr().String()], "another server got %s", l.Addr())
	}
}

func TestAServerStartsAndRestartsOnAReservedPort(t *testing.T) {
	addr := FreeAddrs(1)[0]
	for range 2 {
		_, err := net.Dial("tcp", addr)
		require.Error(t, err, "nobody listens yet")

		l, err := net.Listen("tcp", addr)
		require.NoError(t, err)
		conn, err := net.Dial("tcp", addr)
		require.NoError(t, err)
		require.NoError(t, conn.Close())
		require.NoError(t, l.Close())
	}
}
