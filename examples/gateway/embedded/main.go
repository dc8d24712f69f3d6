// Command embedded is a complete gateway in a program that you can copy. It serves the routes in
// entries.yaml on localhost:8080, and with https on localhost:8443. It enforces their login and
// their rate limit.
//
// It reads entries.yaml, staff.htpasswd, cert.pem and key.pem from the folder in which it runs. To
// try it, start six stand-ins for the backends at the top of a clone:
//
//	go run ./examples/proxy/backend 127.0.0.1:900{1,2,3,4,5,6}
//
// In another terminal, make a certificate and a user, and start the gateway:
//
//	cd examples/gateway/embedded
//	openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem
//	echo "ann:$(openssl passwd -apr1 sesame)" > staff.htpasswd # for real users: htpasswd -B
//	go build
//	./embedded &
//	pid=$!
//
// Then send it a request. docs/gateway/entries.md in the repository has more to try.
//
//	curl --cacert cert.pem -u ann:sesame https://localhost:8443/admin
//
// "kill -HUP $pid" reads the entries and the users again, but not the certificate. If the new files
// are refused, the old routes stay in service. "kill -TERM $pid" stops the gateway, and gives the
// requests in progress ten seconds to finish.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func main() {
	users := make(map[string][]byte)
	g := guard.New(&guard.Options{Users: func(name string) []byte { return users[name] }})
	s, err := load(g, users)
	if err != nil {
		log.Fatal(err)
	}
	reload, stop := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(reload, syscall.SIGHUP)
	signal.Notify(stop, syscall.SIGTERM, os.Interrupt)

	handler := sitehttp.New(s, nil)
	plain, secure := sitehttp.NewServer(handler), sitehttp.NewServer(handler)
	failed := make(chan error, 2)
	go func() { failed <- plain.Serve(listen(handler, "localhost:8080")) }()
	go func() { failed <- secure.ServeTLS(listen(handler, "localhost:8443"), "cert.pem", "key.pem") }()

	for {
		select {
		case err := <-failed:
			log.Fatal(err)
		case <-reload:
			s, err := load(g, users) // the same Guard keeps the counters of limits
			if err != nil {
				log.Print("not reloaded: ", err)
				continue
			}
			handler.Swap(s)
			log.Print("reloaded")
		case <-stop:
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
			err := handler.Drain(ctx, plain, secure)
			cancel()
			if err != nil {
				log.Fatal("some requests were cut off: ", err)
			}
			return
		}
	}
}

// listen returns a listener on which Drain also waits for requests that have only begun to arrive.
func listen(handler *sitehttp.Handler, address string) net.Listener {
	l, err := net.Listen("tcp", address)
	if err != nil {
		log.Fatal(err)
	}
	return handler.Listener(l)
}

// load reads both files, and refuses them if a path would answer 500 by mistake.
func load(g *guard.Guard, users map[string][]byte) (*site.Site, error) {
	data, err := os.ReadFile("entries.yaml")
	if err != nil {
		return nil, err
	}
	var entries []ingress.Entry
	err = rewriteyaml.Unmarshal(data, &entries)
	if err != nil {
		return nil, fmt.Errorf("entries.yaml: %w", err)
	}
	if len(entries) == 0 {
		return nil, errors.New("entries.yaml has an empty list: write some entries")
	}
	users["staff"], err = os.ReadFile("staff.htpasswd")
	if err != nil {
		return nil, err
	}
	s, problems := site.New(entries, &site.Options{Guard: g})
	mistakes := []ingress.Code{ingress.CodeUnenforced, ingress.CodeNoBackend, ingress.CodeNoWeight}
	for _, p := range problems {
		if p.Severity == ingress.Error || slices.Contains(mistakes, p.Code) {
			return nil, p
		}
		log.Print(p)
	}
	return s, nil
}
