// Command rawproxy is an HTTP/1.1 reverse proxy on raw connections, without
// net/http:
//
//	go run ./examples/rawproxy -upstream catalog.default.svc.cluster.local:80=127.0.0.1:9000
//	go run ./examples/rawproxy -manifest shop.json    # serve your own Ingresses
//
// Without -manifest it serves demo.json. Use -upstream to set Service
// addresses.
//
// head.go parses the request, decide.go routes and rewrites it with package site
// and without allocating, headers.go applies the header changes and the reverse
// mapping, and proxy.go forwards it.
//
// It is for reading, and not fit for production; for that, use rewritehttp.NewProxy or
// package sitehttp. It omits TLS, protocol upgrades, upstream keep-alive, and timeouts for
// upstreams and bodies, so a frozen upstream holds its connections. It removes the
// client's own X-Forwarded headers, and adds none. A route with a setting that it cannot apply answers 501.
package main

import (
	"bytes"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

//go:embed demo.json
var demo []byte

func main() {
	listen := flag.String("listen", "127.0.0.1:8081", "listen on `address`")
	manifest := flag.String("manifest", "", "YAML or JSON `file` of Ingresses; without it demo.json")
	upstreams := make(map[string]string)
	flag.Func("upstream", "set a Service's address, as `service.namespace.svc.cluster.local:port=host:port` (repeatable)", func(v string) error {
		from, to, _ := strings.Cut(v, "=")
		if _, _, err := net.SplitHostPort(to); err != nil || from == "" {
			return errors.New("write service.namespace.svc.cluster.local:port=host:port")
		}
		upstreams[from] = to
		return nil
	})
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintln(os.Stderr, "rawproxy takes no arguments")
		flag.Usage()
		os.Exit(2)
	}
	fmt.Fprintln(os.Stderr, run(*listen, *manifest, upstreams))
	os.Exit(1)
}

// run serves until it cannot, and says why.
func run(listen, manifest string, upstreams map[string]string) error {
	data, file := demo, "demo.json"
	if manifest != "" {
		file = manifest
		var err error
		if data, err = os.ReadFile(manifest); err != nil {
			return err
		}
	}
	objects, err := manifests.Parse(file, data)
	if err != nil {
		return err
	}
	var ingresses []*ingress.Ingress
	for _, o := range objects {
		in := new(ingress.Ingress)
		if err := o.Decode(in); err != nil {
			fmt.Fprintf(os.Stderr, "%v; the object is not served\n", err)
			continue
		}
		ingresses = append(ingresses, in)
	}
	if len(objects) > 0 && len(ingresses) == 0 {
		return fmt.Errorf("%s: none of its objects is a valid Ingress", file)
	}
	var set manifests.Set
	err = set.Read(file, bytes.NewReader(data))
	if err != nil {
		return err
	}
	routes, problems, err := load(ingresses, set.Dropped())
	if err != nil {
		return err
	}
	for i := range problems {
		fmt.Fprintln(os.Stderr, problems[i].Error())
	}
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return err
	}
	fmt.Printf("listening on %s\n", listener.Addr())
	return (&proxy{routes: routes, upstreams: upstreams, dial: (&net.Dialer{Timeout: 10 * time.Second}).Dial}).serve(listener)
}
