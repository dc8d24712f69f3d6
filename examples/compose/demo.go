package main

// This file sends requests through the proxy, and prints what happens.

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"time"

	"github.com/readdress/readdress/annotation"
)

const sampleTarget = "/api/cart?token=secret&page=2"

type demo struct {
	out    io.Writer
	config config
	proxy  *httptest.Server
}

func demonstrate(out io.Writer, c config, proxy http.Handler) error {
	d := demo{out: out, config: c, proxy: httptest.NewServer(proxy)}
	defer d.proxy.Close()
	for _, section := range []struct {
		heading string
		show    func() error
	}{
		{"Requests are rewritten", d.showRewrite},
		{"These annotations have done that, in their order", d.showOrder},
		{"A redirect is mapped back", d.showRedirect},
		{"Unsafe URLs are refused", d.showUnsafeURLs},
		{"The backends share 100 requests by weight", d.showShares},
		{"One namespace sees a service, and another does not", d.showVisibility},
		{"Two conflicting annotations are an error", d.showConflict},
		{"The rewriters of nginx and HAProxy translate an Ingress, which is not served here", d.showIngress},
	} {
		fmt.Fprintln(out, section.heading)
		err := section.show()
		if err != nil {
			return err
		}
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, "Next, edit examples/compose/config.yaml, or add -listen localhost:8080 to keep serving.")
	return nil
}

func (d demo) showRewrite() error {
	return d.showRequests(sampleTarget, "/old/cart")
}

func (d demo) showOrder() error {
	for _, r := range d.config.Routes {
		plan, err := annotation.Parse(r.Annotations, nil)
		if err != nil {
			return err
		}
		for _, rule := range plan.Rules {
			fmt.Fprintf(d.out, "  Route %s%s  %-14v  order %d  %v\n", r.Host, r.Path, rule.Hook, rule.Order, rule.Action)
		}
	}
	return nil
}

func (d demo) showRedirect() error {
	return d.showRequests("/api/account")
}

func (d demo) showUnsafeURLs() error {
	return d.showRequests("/api/../secret", "/api/..%2Fsecret")
}

func (d demo) showShares() error {
	counts := make(map[string]int)
	for range 100 {
		answer, err := get(d.proxy, "/api/cart")
		if err != nil {
			return err
		}
		counts[answer]++
	}
	for _, answer := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(d.out, "  %d times: %s\n", counts[answer], answer)
	}
	return nil
}

// showVisibility starts the same proxy in two namespaces.
func (d demo) showVisibility() error {
	const target = "/ledger"
	for _, namespace := range []string{"billing", "shop"} {
		c := d.config
		c.Namespace = namespace
		server, err := newServer(c)
		if err != nil {
			return err
		}
		proxy := httptest.NewServer(server.Handler)
		answer, err := get(proxy, target)
		proxy.Close()
		if err != nil {
			return err
		}
		fmt.Fprintf(d.out, "  GET %s, with the proxy in the namespace %s\n    %s\n", target, namespace, answer)
	}
	return nil
}

func (d demo) showConflict() error {
	_, conflict := newServer(config{Routes: []destination{{
		Path: "/docs",
		Annotations: map[string]string{
			annotation.DefaultPrefix + "path":             `[{"params": "/index.html"}]`,
			annotation.DefaultPrefix + "path-prefix-trim": `[{"params": "/docs"}]`,
		},
	}}})
	fmt.Fprintf(d.out, "  %v\n", conflict)
	return nil
}

func (d demo) showRequests(targets ...string) error {
	for _, target := range targets {
		answer, err := get(d.proxy, target)
		if err != nil {
			return err
		}
		fmt.Fprintf(d.out, "  GET %s\n    %s\n", target, answer)
	}
	return nil
}

var client = http.Client{
	Timeout:       10 * time.Second,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// get returns the status of the response, the beginning of its body, and any Location.
func get(proxy *httptest.Server, target string) (answer string, err error) {
	res, err := client.Get(proxy.URL + target)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, 200))
	if err != nil {
		return "", err
	}
	firstLine, _, _ := strings.Cut(string(body), "\n")
	answer = fmt.Sprint(res.StatusCode, " ", firstLine)
	if location := res.Header.Get("Location"); location != "" {
		answer += "\n    The client got Location: " + location
	}
	return answer, nil
}
