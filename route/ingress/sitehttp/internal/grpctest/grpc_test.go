// Package grpctest puts sitehttp and rewritehttp.NewProxy between a real gRPC client and server. It is a
// module of its own, so that the library does not depend on gRPC.
package grpctest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

const method = "/test.Service/Call"

type payload = wrapperspb.BytesValue

// A client calls the server through the proxy.
type client struct {
	*grpc.ClientConn
	ctx    context.Context
	server *grpc.Server
}

// A proxyTo returns the server of a proxy to an address.
type proxyTo func(t *testing.T, address string) *http.Server

// gateways has sitehttp with default options, and with an http.Transport.
func gateways() map[string]proxyTo {
	h2c := &http.Transport{Protocols: new(http.Protocols)}
	h2c.Protocols.SetUnencryptedHTTP2(true)
	with := func(opts *sitehttp.Options) proxyTo {
		return func(t *testing.T, address string) *http.Server {
			backend := ingress.Backend{Upstream: address, Protocol: ingress.GRPC, Weight: 1}
			s, problems := site.New([]ingress.Entry{{Backends: []ingress.Backend{backend}}}, nil)
			require.Empty(t, problems)
			return sitehttp.NewServer(sitehttp.New(s, opts))
		}
	}
	return map[string]proxyTo{"default": with(nil), "transport": with(&sitehttp.Options{Transport: h2c})}
}

// allProxies adds rewritehttp.NewProxy to the gateways.
func allProxies() map[string]proxyTo {
	all := gateways()
	all["NewProxy"] = func(_ *testing.T, address string) *http.Server {
		h2c := new(http.Protocols)
		h2c.SetUnencryptedHTTP2(true)
		transport := rewritehttp.NewProxyTransport()
		transport.Protocols = h2c
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: address})
		proxy.Transport = transport
		return &http.Server{Handler: rewritehttp.Mount("/", proxy), Protocols: h2c}
	}
	return all
}

// through runs test with each proxy, against a server whose every method is serve.
func through(t *testing.T, proxies map[string]proxyTo, serve func(grpc.ServerStream) error, test func(*testing.T, client), options ...grpc.ServerOption) {
	for name, newProxy := range proxies {
		t.Run(name, func(t *testing.T) {
			server := grpc.NewServer(append(options, grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error { return serve(s) }))...)
			defer server.Stop()
			proxy := newProxy(t, start(t, server.Serve))
			defer proxy.Close()

			conn, err := grpc.NewClient("passthrough:///"+start(t, proxy.Serve), grpc.WithTransportCredentials(insecure.NewCredentials()))
			require.NoError(t, err)
			defer conn.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 45*time.Second)
			defer cancel()
			test(t, client{conn, ctx, server})
		})
	}
}

func start(t *testing.T, serve func(net.Listener) error) (addr string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go serve(l)
	return l.Addr().String()
}

func (c client) stream(t *testing.T) grpc.ClientStream {
	s, err := c.NewStream(c.ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	require.NoError(t, err)
	return s
}

// echo returns each message, and the metadata id-bin as a header and a trailer.
func echo(s grpc.ServerStream) error {
	id := metadata.MD{"id-bin": metadata.ValueFromIncomingContext(s.Context(), "id-bin")}
	s.SetTrailer(id)
	err := s.SendHeader(id)
	for err == nil {
		var m payload
		if err = s.RecvMsg(&m); err == nil {
			err = s.SendMsg(&m)
		}
	}
	if err == io.EOF {
		return nil
	}
	return err
}

func ping(t *testing.T, s grpc.ClientStream, text string) {
	t.Helper()
	var got payload
	require.NoError(t, s.SendMsg(&payload{Value: []byte(text)}))
	require.NoError(t, s.RecvMsg(&got))
	assert.Equal(t, text, string(got.Value))
}

func TestUnary(t *testing.T) {
	through(t, allProxies(), echo, func(t *testing.T, c client) {
		ctx := metadata.AppendToOutgoingContext(c.ctx, "id-bin", "\x00\xff")
		for _, size := range []int{0, 10, 3 << 20} {
			var got payload
			var header, trailer metadata.MD
			sent := bytes.Repeat([]byte{'a'}, size)
			require.NoError(t, c.Invoke(ctx, method, &payload{Value: sent}, &got, grpc.Header(&header), grpc.Trailer(&trailer)))
			assert.True(t, bytes.Equal(sent, got.Value), "message of %d bytes", size)
			assert.Equal(t, []string{"\x00\xff"}, header["id-bin"])
			assert.Equal(t, []string{"\x00\xff"}, trailer["id-bin"])
		}
	})
}

func TestStreamingBothWays(t *testing.T) {
	through(t, allProxies(), echo, func(t *testing.T, c client) {
		s := c.stream(t)
		header, _ := s.Header()
		require.NotNil(t, header, "headers arrive before any message is sent")
		for _, text := range []string{"one", "two", "three"} {
			ping(t, s, text)
		}
		require.NoError(t, s.CloseSend())
		assert.Equal(t, io.EOF, s.RecvMsg(new(payload)))
	})
}

func TestErrorStatus(t *testing.T) {
	refusal := status.Error(codes.FailedPrecondition, "the café is 100% closed")
	for name, serve := range map[string]func(grpc.ServerStream) error{
		"trailers only": func(grpc.ServerStream) error { return refusal },
		"after headers": func(s grpc.ServerStream) error { s.SendHeader(nil); return refusal },
	} {
		t.Run(name, func(t *testing.T) {
			through(t, allProxies(), serve, func(t *testing.T, c client) {
				for range 50 { // the response races with the request's body
					require.ErrorIs(t, c.Invoke(c.ctx, method, new(payload), new(payload)), refusal)
					require.ErrorIs(t, c.stream(t).RecvMsg(new(payload)), refusal)
				}
			})
		})
	}
}

func TestCancellation(t *testing.T) {
	contexts := make(chan context.Context, 3)
	serve := func(s grpc.ServerStream) error { contexts <- s.Context(); return echo(s) }
	through(t, allProxies(), serve, func(t *testing.T, c client) {
		var cancel func()
		c.ctx, cancel = context.WithCancel(c.ctx)
		ping(t, c.stream(t), "one")
		served := <-contexts
		_, hasDeadline := served.Deadline()
		require.True(t, hasDeadline, "the client's deadline reaches the server")
		cancel()
		<-served.Done()
		assert.Equal(t, context.Canceled, served.Err())
	})
}

func TestServerStops(t *testing.T) {
	through(t, allProxies(), echo, func(t *testing.T, c client) {
		s := c.stream(t)
		ping(t, s, "one")
		c.server.Stop()
		assert.Equal(t, codes.Internal, status.Code(s.RecvMsg(new(payload))), "the stream is reset")
		assert.Equal(t, codes.Unavailable, status.Code(c.Invoke(c.ctx, method, new(payload), new(payload))))
	})
}

// These servers keep turning calls away unprocessed, with GOAWAY or REFUSED_STREAM. NewProxy does not retry.
func TestUnprocessedCalls(t *testing.T) {
	const callers, calls = 16, 100
	for name, option := range map[string]grpc.ServerOption{
		"short-lived connections": grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionAge: 50 * time.Millisecond}),
		"few streams":             grpc.MaxConcurrentStreams(4),
	} {
		t.Run(name, func(t *testing.T) {
			var processed atomic.Int32
			through(t, gateways(), func(s grpc.ServerStream) error {
				var m payload
				processed.Add(1)
				return errors.Join(s.RecvMsg(&m), s.SendMsg(&m))
			}, func(t *testing.T, c client) {
				var group sync.WaitGroup
				for i := range byte(callers) {
					group.Go(func() {
						for j := range byte(calls) {
							var got payload
							assert.NoError(t, c.Invoke(c.ctx, method, &payload{Value: []byte{i, j}}, &got))
							assert.Equal(t, []byte{i, j}, got.Value)
						}
					})
				}
				group.Wait()
				assert.EqualValues(t, callers*calls, processed.Swap(0))
			}, option)
		})
	}
}
