package controller

// What happens on the ports of Ingresses before there is a request.

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/examples/controller/internal/front"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// A host says how to answer the handshakes for a name.
type host struct {
	nginx.Host
	clientCAs *x509.CertPool
}

// ordinary stands for all the hosts that need only a certificate.
var ordinary = new(host)

var applicationProtocols = []string{"h2", "http/1.1"}

func (b *ingressBuild) addHost(from nginx.Host) {
	if from.Ciphers == nil && from.Passthrough == nil && len(from.ClientCA) == 0 {
		b.hosts[from.Name] = ordinary
		return
	}
	h := &host{Host: from}
	// This only helps a browser to choose, so with several Secrets it may offer any certificate.
	if ca := h.ClientCA; len(ca) == 1 {
		k := key{secrets, ca[0].Namespace, ca[0].Name}
		if s, err := b.secret(k, k); err == nil && s.client != nil {
			h.clientCAs = s.client.RootCAs
		}
	}
	b.hosts[h.Name], b.passthrough = h, b.passthrough || h.Passthrough != nil
}

// checkPassthrough turns passthrough off for the hosts on which another dialect protects a path, because the
// proxy would not see the requests for that. ingress-nginx's dialect has checked its own paths.
func (b *ingressBuild) checkPassthrough(config *dialects.Config) {
	if !b.passthrough {
		return
	}
	isOfNginx := make(map[ingress.Source]bool)
	for _, d := range config.Decisions {
		isOfNginx[d.Ingress] = d.Rewriter == "nginx"
	}
	for r := range config.Site.Routes() {
		e := r.Entry
		h, known := b.host(strings.ToLower(e.Pattern.Host))
		if !known || h.Passthrough == nil || isOfNginx[e.Source.Object()] || e.Protection() < ingress.ClosedForCause {
			continue
		}
		h.Passthrough = nil
		b.errorf(e.Source.Object(), nginx.CodeAccess, "the ssl-passthrough of another Ingress would skip this guard, so TLS for %.64s ends at the proxy: "+
			"turn passthrough off, or move the guard into the backend", h.Name)
	}
}

// host returns the settings for a server name, and whether a rule names it.
func (b *ingressBuild) host(name string) (h *host, known bool) {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	_, parent, _ := strings.Cut(name, ".")
	h = cmp.Or(b.hosts[name], b.hosts["*."+parent])
	return cmp.Or(h, b.hosts[""], ordinary), h != nil && name != ""
}

// handshake returns the configuration for a connection to the HTTPS port.
func (c *controller) handshake(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	b := c.ingressBuild.Load()
	h, known := b.host(hello.ServerName)
	l, certificate := &b.listener, b.certificateFor(hello.ServerName)
	config := &tls.Config{MinVersion: l.MinTLS, MaxVersion: l.MaxTLS, CipherSuites: l.Ciphers, NextProtos: applicationProtocols}
	if rejected := l.RejectUnknown && !known && certificate == b.certificates.Lookup(""); certificate != nil && !rejected {
		config.Certificates = []tls.Certificate{*certificate}
	}
	if c.DropIn && !l.HTTP2 {
		config.NextProtos = applicationProtocols[1:]
	}
	if c.DropIn && h.Ciphers != nil {
		config.CipherSuites = h.Ciphers
	}
	if len(h.ClientCA) > 0 {
		config.ClientAuth, config.ClientCAs = tls.RequestClientCert, h.clientCAs // the routes' guards verify it
		// A client that resumed a session without a certificate would never be asked for one.
		config.SessionTicketsDisabled = true
	}
	return config, nil
}

// serveTLS serves a request on the HTTPS port. A browser may send one for a host with
// passthrough over its connection to another host, and has to open a new one.
func (c *controller) serveTLS(w http.ResponseWriter, r *http.Request) {
	if b := c.ingressBuild.Load(); b.passthrough {
		name, _, _ := strings.Cut(r.Host, ":")
		if h, known := b.host(name); known && h.Passthrough != nil {
			misdirected(w)
			return
		}
	}
	c.handler.ServeHTTP(w, r)
}

func misdirected(w http.ResponseWriter) {
	http.Error(w, "Misdirected Request", http.StatusMisdirectedRequest)
}

// front adds the PROXY protocol to a listener, and passthrough to the secure one.
func (c *controller) front(l net.Listener, secure bool) *front.Listener {
	return front.NewListener(l, func() (s front.Settings) {
		b := c.ingressBuild.Load()
		if b.listener.ProxyProtocol {
			s.ProxyTimeout = b.listener.ProxyProtocolTimeout
			s.Proxies = slices.Concat([]netip.Prefix(b.listener.ProxyProtocolFrom), c.TrustedProxies)
		}
		if secure && b.passthrough {
			s.Passthrough = c.passThrough
		}
		return s
	})
}

// passThrough connects to a pod that ends TLS for a name. It returns nil if none does.
func (c *controller) passThrough(ctx context.Context, name string, client netip.Addr) (conn net.Conn, err error) {
	const attempts, timeout = 3, 5 * time.Second
	h, known := c.ingressBuild.Load().host(name)
	if !known || h.Passthrough == nil {
		return nil, nil
	}
	if !h.Admits(client) {
		return nil, fmt.Errorf("the source ranges of %s refuse the client", h.Name)
	}
	list, first := c.endpoints(h.Passthrough), rand.IntN(1<<30)
	err = errors.New("the Service has no endpoints")
	for i := 0; i < min(len(list), attempts) && err != nil; i++ {
		ctx, cancel := context.WithTimeout(ctx, timeout)
		conn, err = c.DialContext(ctx, "tcp", list[(first+i)%len(list)])
		cancel()
	}
	if err != nil {
		c.logFailure(time.Now(), "passthrough failed", "host", h.Name, "error", err)
	}
	return conn, err
}
