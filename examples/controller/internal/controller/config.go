package controller

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/rest"

	"github.com/readdress/readdress/route/ingress/dialects"
)

// Name is the default controllerName of GatewayClasses.
const Name = "readdress.example/controller"

var allDialects, configMapDialects = dialects.Names()

// A Config configures [Run]. [Config.RegisterFlags] describes the fields that have
// flags. Zero fields get their defaults, except for ShutdownDelay.
type Config struct {
	Kubeconfig         string
	Namespace, Service string
	Lease              string
	Addresses          []string // for status, in place of the Service's

	WatchNamespaces   []string
	NamespaceSelector labels.Selector

	IngressClasses     map[string]string // the dialect of each class, or ""
	DefaultClass       string
	ControllerName     string
	ConfigMaps         map[string]string // by dialect
	DefaultCertificate string
	DefaultBackend     string
	DisableCatchAll    bool
	HostOwners         bool
	RouteBudget        int
	DropIn             bool
	Strict             bool
	EnforceLimits      bool
	NoStatus           bool
	ExternalNames      bool
	InsecureBackends   bool
	CAConfigMaps       bool
	TrustedProxies     []netip.Prefix
	TrustedHeaders     []string

	HTTP, HTTPS, Admin          string
	MaxConns, MaxRequests       uint
	GatewayPort                 int
	ShutdownDelay, DrainTimeout time.Duration

	AccessLog bool
	LogLevel  slog.Level // for the caller, who provides the Logger

	REST          *rest.Config // overrides Kubeconfig
	Identity      string       // of this replica in the Lease
	LeaseDuration time.Duration
	Logger        *slog.Logger
	Stdout        io.Writer // gets the access log
	// Listen opens every listening socket.
	Listen func(network, addr string) (net.Listener, error)
	// DialContext connects to backends and to authentication services.
	DialContext func(ctx context.Context, network, addr string) (net.Conn, error)
}

// RegisterFlags defines the flags that set c.
func (c *Config) RegisterFlags(fs *flag.FlagSet) {
	c.setDefaults()
	fs.StringVar(&c.Kubeconfig, "kubeconfig", "", "the kubeconfig `file`, when running outside the cluster")
	fs.StringVar(&c.Namespace, "namespace", c.Namespace, "the controller's own namespace")
	fs.StringVar(&c.Service, "service", c.Service, "the `name` of the Service in front of the controller")
	fs.StringVar(&c.Lease, "election-id", "", "the `name` of the Lease; by default that of the Service")
	fs.Func("publish-status-address", "write these comma-separated `addresses` into Ingresses, in place of the Service's", listFlag(&c.Addresses))
	fs.BoolVar(&c.DropIn, "drop-in", false, "replace ingress-nginx: take its defaults, apply all of its ConfigMap, enforce limits, and serve by default the class nginx, with all classes that have the same spec.controller")
	fs.Func("watch-namespace", "watch only these comma-separated `namespaces`", listFlag(&c.WatchNamespaces))
	fs.Func("watch-namespace-selector", "serve only the namespaces whose labels match this `selector`", func(s string) (err error) {
		c.NamespaceSelector, err = labels.Parse(s)
		return err
	})
	fs.StringVar(&c.DefaultBackend, "default-backend-service", "", "with -drop-in, the Service `[namespace/]name` for requests without a route, and for error pages")
	fs.BoolVar(&c.DisableCatchAll, "disable-catch-all", false, "ignore the Ingresses that have spec.defaultBackend")
	fs.BoolVar(&c.HostOwners, "host-owners", false, "give each host to the namespace of its oldest Ingress, and serve nothing of other namespaces there")
	fs.IntVar(&c.RouteBudget, "route-budget", 0, "let the objects of a namespace multiply their paths to this many `routes` (default 25000); negative for no limit")
	fs.BoolVar(&c.AccessLog, "access-log", false, "write a line of JSON for each request to standard output; -drop-in does unless the ConfigMap has disable-access-log")
	fs.TextVar(&c.LogLevel, "log-level", c.LogLevel, "the lowest `level` to log: debug, info, warn or error")
	fs.Func("ingress-class", "serve the class `name[=dialect]`; by default its IngressClass decides the dialect (repeatable)", pairFlag(&c.IngressClasses))
	fs.StringVar(&c.DefaultClass, "default-class", "", "the `class` of objects that name none, in place of the default IngressClass")
	fs.StringVar(&c.ControllerName, "controller-name", c.ControllerName, "serve the GatewayClasses with this controllerName")
	fs.Func("configmap", "read a dialect's settings from `dialect=[namespace/]name` (repeatable)", pairFlag(&c.ConfigMaps))
	fs.StringVar(&c.DefaultCertificate, "default-certificate", "", "the Secret `[namespace/]name` for hosts without a certificate")
	fs.BoolVar(&c.EnforceLimits, "enforce-limits", false, "enforce limits, such as limit-rps, as well as guards; behind a load balancer, set -trusted-proxy first")
	fs.BoolVar(&c.Strict, "strict", false, "follow the Kubernetes rules where a dialect's own controller departs from them")
	fs.BoolVar(&c.NoStatus, "no-status", false, "write no status and no Events, to run beside another controller of the same classes")
	fs.BoolVar(&c.ExternalNames, "external-names", false, "follow ExternalName Services, which lets every namespace reach all that the controller can")
	fs.BoolVar(&c.CAConfigMaps, "ca-configmaps", c.CAConfigMaps, "read the ConfigMaps that objects name, for CAs and headers, which needs the right to watch them; -drop-in implies it")
	fs.BoolVar(&c.InsecureBackends, "insecure-backends", false, "do not verify HTTPS backends that have no CA Secret, nor with -drop-in authentication services, like ingress-nginx")
	fs.Func("trusted-proxy", "believe peers in this `CIDR` about the client's address and scheme (repeatable)", func(s string) error {
		prefix, err := netip.ParsePrefix(s)
		c.TrustedProxies = append(c.TrustedProxies, prefix)
		return err
	})
	fs.Func("trusted-header", "accept only this forwarding `header` and X-Forwarded-For from a trusted proxy (repeatable; * for all; default X-Forwarded-Proto)", func(s string) error {
		if !httpguts.ValidHeaderFieldName(s) || s != "*" && strings.Contains(s, "*") {
			return errors.New("write one name, such as X-Forwarded-Proto")
		}
		c.TrustedHeaders = append(c.TrustedHeaders, s)
		return nil
	})
	fs.StringVar(&c.HTTP, "http", c.HTTP, "the `address` for Ingresses over HTTP")
	fs.StringVar(&c.HTTPS, "https", c.HTTPS, "the `address` for Ingresses over HTTPS")
	fs.StringVar(&c.Admin, "admin", c.Admin, "the `address` for /healthz, /readyz and /metrics")
	fs.IntVar(&c.GatewayPort, "gateway-port", c.GatewayPort, "the first `port` to assign to Gateways, on the host of -http")
	fs.UintVar(&c.MaxConns, "max-conns", 0, "close client connections beyond this `number`, for all Ingresses and for each port of a Gateway (default no limit)")
	fs.UintVar(&c.MaxRequests, "max-requests", 0, "answer 503 beyond this `number` of requests in flight, counted like -max-conns (default no limit)")
	fs.DurationVar(&c.ShutdownDelay, "shutdown-delay", 5*time.Second, "how long to accept connections after SIGTERM")
	fs.DurationVar(&c.DrainTimeout, "drain-timeout", c.DrainTimeout, "how long to wait for requests after that")
}

// listFlag returns a function that adds comma-separated items to a list.
func listFlag(list *[]string) func(string) error {
	return func(s string) error {
		*list = append(*list, strings.Fields(strings.ReplaceAll(s, ",", " "))...)
		return nil
	}
}

// pairFlag returns a function that adds key=value to a map.
func pairFlag(m *map[string]string) func(string) error {
	return func(s string) error {
		if *m == nil {
			*m = make(map[string]string)
		}
		key, value, _ := strings.Cut(s, "=")
		(*m)[key] = value
		return nil
	}
}

func (c *Config) setDefaults() {
	host, _ := os.Hostname() // only for people who read the Lease
	c.Identity = cmp.Or(c.Identity, host+"_"+rand.Text())
	c.Namespace = cmp.Or(c.Namespace, "readdress")
	c.Service = cmp.Or(c.Service, "readdress")
	c.ControllerName = cmp.Or(c.ControllerName, Name)
	c.HTTP = cmp.Or(c.HTTP, ":8080")
	c.HTTPS = cmp.Or(c.HTTPS, ":8443")
	c.Admin = cmp.Or(c.Admin, ":8081")
	c.GatewayPort = cmp.Or(c.GatewayPort, 10000)
	c.DrainTimeout = cmp.Or(c.DrainTimeout, 20*time.Second)
	c.LeaseDuration = cmp.Or(c.LeaseDuration, 15*time.Second)
	c.Logger = cmp.Or(c.Logger, slog.Default())
	c.Stdout = cmp.Or[io.Writer](c.Stdout, os.Stdout)
	if c.DropIn && len(c.IngressClasses) == 0 {
		c.IngressClasses = map[string]string{"nginx": "nginx"}
	}
	if c.DialContext == nil {
		c.DialContext = new(net.Dialer).DialContext
	}
	if c.Listen == nil {
		c.Listen = net.Listen
	}
}

func (c *Config) validate() error {
	var errs []error
	for class, dialect := range c.IngressClasses {
		if class == "" || strings.Contains(class, ",") || dialect != "" && !slices.Contains(allDialects, dialect) {
			errs = append(errs, fmt.Errorf("-ingress-class %s=%s: write one name, or name=dialect with one of %v", class, dialect, allDialects))
		}
	}
	for dialect, name := range c.ConfigMaps {
		if name == "" || !slices.Contains(configMapDialects, dialect) {
			errs = append(errs, fmt.Errorf("-configmap %s=%s: write dialect=name with one of %v", dialect, name, configMapDialects))
		}
	}
	if _, ok := c.IngressClasses[c.DefaultClass]; !ok && c.DefaultClass != "" {
		errs = append(errs, fmt.Errorf("-default-class %s is not served: add -ingress-class %[1]s", c.DefaultClass))
	}
	for _, name := range c.WatchNamespaces {
		if len(validation.IsDNS1123Label(name)) > 0 {
			errs = append(errs, fmt.Errorf("-watch-namespace %s: write the name of a namespace", name))
		}
	}
	for _, a := range c.Addresses {
		if net.ParseIP(a) == nil && len(validation.IsDNS1123Subdomain(a)) > 0 {
			errs = append(errs, fmt.Errorf("-publish-status-address %s: write an IP address or a host name", a))
		}
	}
	if c.DefaultBackend != "" && !c.DropIn {
		errs = append(errs, errors.New("-default-backend-service has no effect alone: add -drop-in"))
	}
	if c.GatewayPort < 1 || c.GatewayPort > 65535 {
		errs = append(errs, fmt.Errorf("-gateway-port %d: write 1 to 65535", c.GatewayPort))
	}
	return errors.Join(errs...)
}
