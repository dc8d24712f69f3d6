package sitehttp

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/readdress/readdress/route/ingress"
)

// transports holds a Transport for each way of connecting that is in use. Each is
// dropped after Options.MaxConnAge, since a Transport cannot age its connections.
type transports struct {
	opts  *Options
	byKey sync.Map // transportKey to *http.Transport
}

type transportKey struct {
	http2      bool
	tls        *tls.Config
	serverName string
}

// connectTimeoutKey passes a route's timeout to the dialer. A Transport keeps
// dialing after the request is canceled.
type connectTimeoutKey struct{}

func (x *exchange) transport() http.RoundTripper {
	if x.h.opts.Transport != nil {
		return x.h.opts.Transport
	}
	key := transportKey{http2: x.needsHTTP2()}
	if x.backend.Scheme == "https" {
		key.tls, key.serverName = x.backend.tls, x.backend.serverName(x.rec.Endpoint)
	}
	return x.h.transports.get(key)
}

func (x *exchange) needsHTTP2() bool {
	switch {
	case x.upgrade != "": // only HTTP/1.1 has upgrades
		return false
	case x.backend.Protocol != "":
		return x.backend.Protocol != ingress.HTTP1
	case x.r.ProtoMajor < 2:
		return false
	}
	mediaType, _, _ := strings.Cut(x.header.Get("Content-Type"), "+")
	return mediaType == "application/grpc"
}

func (b *backend) serverName(endpoint string) string {
	switch {
	case b.SNI != "":
		return b.SNI
	case b.tls != nil && b.tls.ServerName != "":
		return b.tls.ServerName
	case parseAddr(endpoint).IsValid():
		endpoint = b.Upstream // certificates name Services, not the addresses of pods
	}
	host, _, _ := net.SplitHostPort(endpoint)
	return host
}

func (ts *transports) get(key transportKey) *http.Transport {
	if t, ok := ts.byKey.Load(key); ok {
		return t.(*http.Transport)
	}
	t := &http.Transport{
		DialContext:            ts.dialWatched,
		TLSClientConfig:        cmp.Or(key.tls.Clone(), new(tls.Config)),
		TLSHandshakeTimeout:    time.Minute,
		Protocols:              new(http.Protocols),
		DisableCompression:     true,
		MaxIdleConnsPerHost:    maxIdle,
		IdleConnTimeout:        ts.opts.MaxConnAge,
		MaxResponseHeaderBytes: maxResponseHeader,
	}
	t.TLSClientConfig.ServerName, t.TLSClientConfig.NextProtos = key.serverName, nil
	if key.http2 {
		t.DialContext = ts.dial
	}
	t.Protocols.SetHTTP1(!key.http2)
	t.Protocols.SetHTTP2(key.http2)
	t.Protocols.SetUnencryptedHTTP2(key.http2)
	if other, ok := ts.byKey.LoadOrStore(key, t); ok {
		return other.(*http.Transport)
	}
	time.AfterFunc(ts.opts.MaxConnAge, func() {
		ts.byKey.Delete(key)
		t.CloseIdleConnections()
	})
	return t
}

func (ts *transports) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	timeout, _ := ctx.Value(connectTimeoutKey{}).(time.Duration)
	ctx, cancel := withTimeout(ctx, timeout)
	defer cancel()
	return ts.opts.DialContext(ctx, network, addr)
}

func (ts *transports) dialWatched(ctx context.Context, network, addr string) (net.Conn, error) {
	socket, err := ts.dial(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return watch(socket), nil
}

func (ts *transports) closeIdle() {
	for _, t := range ts.byKey.Range {
		t.(*http.Transport).CloseIdleConnections()
	}
	if t, ok := ts.opts.Transport.(interface{ CloseIdleConnections() }); ok {
		t.CloseIdleConnections()
	}
}
