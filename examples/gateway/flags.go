package main

// The command line.

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// settings are what the command line says.
type settings struct {
	listen    string
	manifest  string // empty: demo.yaml
	once      bool
	listenTLS string
	certs     []string // PEM files; without them there is no https
	keys      []string
	accessLog bool
	trusted   []netip.Prefix
	forwarded ingress.Forwarded
	balance   ingress.Balance
	verbatim  bool
	loader    loader

	clientTimeout         time.Duration
	maxConns, maxRequests uint
	buffers               sitehttp.Buffers
}

// parseFlags reads the command line, or says what is wrong with it and exits.
func parseFlags() *settings {
	s := &settings{loader: loader{upstreams: make(map[string][]string), userFiles: make(map[string]string)}}
	flag.StringVar(&s.listen, "listen", "", "listen on `address`; port 0 picks a free port\n(default 127.0.0.1:8080, or a free port if that is in use)")
	flag.StringVar(&s.manifest, "manifest", "", "serve the manifests or the entries in this YAML `file`\n(default: a demo with echo backends)")
	flag.Func("cert", "PEM `file` with a certificate; with -key, it turns https on\n(repeatable: chosen by the name that a client asks for, or else the last)", appendTo(&s.certs))
	flag.Func("key", "PEM `file` with a certificate's private key (one for each -cert, in the same order)", appendTo(&s.keys))
	flag.StringVar(&s.listenTLS, "listen-tls", "", "`address` to serve https on (default 127.0.0.1:8443)")
	flag.BoolVar(&s.once, "once", false, "exit after the demo or, with -manifest, after validating the file")
	flag.BoolVar(&s.accessLog, "access-log", false, "write a line of JSON for each request to standard output")
	flag.DurationVar(&s.clientTimeout, "client-timeout", time.Minute, "drop a client that stops sending or reading for this long; negative for no limit")
	flag.UintVar(&s.maxConns, "max-conns", 0, "close client connections beyond this `number` (default no limit)")
	flag.UintVar(&s.maxRequests, "max-requests", 0, "answer 503 beyond this `number` of requests in flight (default no limit)")
	flag.StringVar(&s.buffers.Dir, "buffer-dir", "", "`directory` for large buffered request bodies (default the temporary directory)")
	flag.Int64Var(&s.buffers.Disk, "buffer-disk", 1<<30, "limit the files in -buffer-dir to this many `bytes`; negative for no files")
	flag.IntVar(&s.loader.routeBudget, "route-budget", 0, "let the objects of a namespace multiply their paths to this many `routes`\n(default 25000); negative for no limit")
	flag.Func("handled", "serve the manifest although it has an unread policy of this `kind or name`,\nbecause something else enforces it (repeatable)", func(v string) error {
		s.loader.handled = append(s.loader.handled, v)
		return nil
	})
	enforce := flag.Bool("enforce", false, "enforce source ranges, logins and limits, with the Secrets in the manifest\n(without it, a guarded path answers 500)")
	flag.Func("htpasswd", "supply the users that the logins of entries name, as `name=file`\n(repeatable; needs -enforce)", func(v string) error {
		name, file, _ := strings.Cut(v, "=")
		if name == "" || file == "" {
			return errors.New("write name=file, with the name that a login has in its key users")
		}
		s.loader.userFiles[name] = file
		return nil
	})
	flag.Func("trusted-proxy", "believe peers in this `CIDR` range about the client's address and scheme (repeatable)", func(v string) error {
		prefix, err := netip.ParsePrefix(v)
		if err != nil {
			return errors.New("write a range such as 10.0.0.0/8, or 10.0.0.1/32 for one address")
		}
		s.trusted = append(s.trusted, prefix)
		return nil
	})
	flag.Func("trusted-header", "accept only this forwarding `header` and X-Forwarded-For from a trusted proxy\n(repeatable; * for all; default X-Forwarded-Proto)", func(v string) error {
		if !httpguts.ValidHeaderFieldName(v) || v != "*" && strings.Contains(v, "*") {
			return errors.New("write one name, such as X-Forwarded-Proto")
		}
		s.forwarded.Pass = append(s.forwarded.Pass, v)
		return nil
	})
	flag.BoolVar(&s.forwarded.RequestID, "request-id", false, "add an X-Request-ID to each request that has none")
	flag.BoolVar(&s.verbatim, "verbatim", false, "do not undo rewrites in the Location and Set-Cookie headers of responses")
	flag.BoolVar(&s.balance.LeastRequest, "least-request", false, "prefer the address with the fewest requests in progress")
	const hashUsage = "send requests with the same `key`, such as '$remote_addr', to the same address of a backend; " +
		"weights choose the backend without the key"
	flag.Func("hash-by", hashUsage, func(v string) error {
		s.balance.Key = v
		return s.balance.Validate()
	})
	flag.Func("upstream", "set a Service's addresses, as `[namespace/]service=host:port[,host:port...]`\n(repeatable; default service.namespace.svc.cluster.local)", func(v string) error {
		service, list, _ := strings.Cut(v, "=")
		addrs := strings.Split(list, ",")
		for _, addr := range addrs {
			if _, _, err := net.SplitHostPort(addr); err != nil || service == "" || strings.ContainsAny(addr, " /") {
				return errors.New("write service=host:port, with only a comma between addresses")
			}
		}
		s.loader.upstreams[service] = addrs
		return nil
	})
	flag.Func("allow-host", "allow `host` or *.suffix for host-from-path-prefix and\nredirect.url-from-query (repeatable)", func(v string) error {
		s.loader.options.AllowedHosts = append(s.loader.options.AllowedHosts, v)
		_, err := rewrite.Compile(nil, &s.loader.options)
		return err
	})
	flag.Usage = func() {
		fmt.Fprintln(flag.CommandLine.Output(), "usage: gateway [flags]\n\nServes the entries, or the Ingresses, HTTPRoutes and HTTPProxies in a file; SIGHUP reads it again.")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() > 0 || s.manifest == "" && len(s.loader.upstreams)+len(s.loader.options.AllowedHosts) > 0 {
		fmt.Fprintln(flag.CommandLine.Output(), "gateway takes no arguments; -upstream and -allow-host require -manifest")
		flag.Usage()
		os.Exit(2)
	}
	if len(s.loader.userFiles) > 0 && !*enforce {
		fmt.Fprintln(flag.CommandLine.Output(), "-htpasswd has no effect without -enforce")
		os.Exit(2)
	}
	if *enforce {
		s.loader.enforcePolicies()
	}
	return s
}

// appendTo returns the function of a repeatable flag.
func appendTo(list *[]string) func(string) error {
	return func(v string) error {
		*list = append(*list, v)
		return nil
	}
}
