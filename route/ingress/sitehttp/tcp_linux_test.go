package sitehttp

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEndIsPendingUntilTheClientHasEverything(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	socket, err := l.Accept()
	require.NoError(t, err)
	defer socket.Close()

	wrapped := &clientConn{Conn: socket}
	assert.False(t, deliveryOf(wrapped).endPending)
	for n := 0; n == 0 || err == nil; n++ { // until both systems are full
		socket.SetWriteDeadline(time.Now().Add(50 * time.Millisecond))
		_, err = socket.Write(make([]byte, 1<<20))
	}
	require.NoError(t, wrapped.CloseWrite())
	assert.True(t, deliveryOf(wrapped).endPending)
	go io.Copy(io.Discard, client)
	assert.Eventually(t, func() bool { return !deliveryOf(wrapped).endPending }, 30*time.Second, time.Millisecond)
}
