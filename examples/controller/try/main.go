// Try runs a Kubernetes API server, the controller and two backends on loopback,
// and prints kubectl and curl commands to try them with:
//
//	go -C examples/controller run ./try
//
// It needs etcd, kube-apiserver and kubectl on PATH, and says how to get them. It
// takes the controller's flags, but never touches another cluster. Ctrl-C stops
// everything and removes the cluster's files.
package main

import (
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/readdress/readdress/examples/controller/internal/controller"
	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

//go:embed shop.yaml
var shop []byte

const instructions = `
The Services blue and green echo the requests that they get. In another terminal:

  export KUBECONFIG=%q
  kubectl apply -f %q
  kubectl wait --for=condition=Programmed gateway/edge
  curl -H 'Host: shop.example' http://%s/api/users
  curl -H 'Host: shop.example' http://%s/api/users
  kubectl get ingresses,gateways,httproutes,events

The first request goes through the Ingress, and the second through the Gateway.
Edit the file and apply it again to change them. The Events about the Ingress are
expected: they compare its rewrite with that of ingress-nginx.
Ingresses with TLS are at https://%s, and metrics at http://%s/metrics.
Press Ctrl-C to stop. This deletes the cluster and that file.
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, "try:", err)
		os.Exit(1)
	}
}

// configure returns the controller's configuration, with free loopback ports as
// the default addresses.
func configure(args []string) (controller.Config, error) {
	var config controller.Config
	flags := flag.NewFlagSet("try", flag.ExitOnError)
	config.RegisterFlags(flags)
	addrs := testcluster.FreeAddrs(4)
	for name, value := range map[string]string{
		"http": addrs[0], "https": addrs[1], "admin": addrs[2],
		"gateway-port":   fmt.Sprint(netip.MustParseAddrPort(addrs[3]).Port()),
		"shutdown-delay": "0s",
	} {
		if err := flags.Set(name, value); err != nil {
			return config, err
		}
		flags.Lookup(name).DefValue = value
	}
	// These are the arguments in deploy/. Later ones add to them or replace them.
	flags.Parse(append([]string{"-ingress-class=readdress=nginx", "-configmap=nginx=readdress"}, args...))
	if flags.NArg() > 0 {
		return config, fmt.Errorf("unexpected argument %q: apply manifests with kubectl once the cluster runs", flags.Arg(0))
	}
	if config.Kubeconfig != "" {
		return config, errors.New("-kubeconfig is unsupported: to use your own cluster, run the controller itself")
	}
	config.DialContext = testcluster.Dial
	return config, nil
}

func run(ctx context.Context, args []string, out io.Writer) error {
	config, err := configure(args)
	if err != nil {
		return err
	}
	host, _, err := net.SplitHostPort(config.HTTP)
	if err != nil {
		return fmt.Errorf("-http: %w", err)
	}
	if err := testcluster.Installed("kubectl"); err != nil {
		return err
	}

	fmt.Fprintln(out, "Starting etcd and kube-apiserver...")
	cluster, err := testcluster.Start(ctx)
	if err != nil {
		return err
	}
	defer cluster.Close()
	if config.Kubeconfig, err = cluster.Deploy(ctx); err != nil {
		return err
	}
	for _, name := range []string{"blue", "green"} {
		backend := testcluster.NewBackend(name, nil)
		defer backend.Close()
		if err := cluster.SetService(ctx, "default", name, backend); err != nil {
			return err
		}
	}
	manifest := filepath.Join(cluster.Dir, "shop.yaml")
	if err := os.WriteFile(manifest, shop, 0o600); err != nil {
		return err
	}

	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return controller.Run(ctx, config) })
	group.Go(func() error {
		err := testcluster.Await(ctx, func(ctx context.Context) error { return testcluster.Probe(ctx, "http://"+config.Admin+"/readyz") })
		if err != nil {
			return err
		}
		gateway := net.JoinHostPort(host, strconv.Itoa(config.GatewayPort))
		fmt.Fprintf(out, instructions, cluster.Kubeconfig, manifest, config.HTTP, gateway, config.HTTPS, config.Admin)
		assignAddresses(ctx, cluster)
		return nil
	})
	return group.Wait()
}

// assignAddresses gives every load balancer the loopback address until ctx ends,
// so that Ingresses and Gateways get a status.
func assignAddresses(ctx context.Context, cluster *testcluster.Cluster) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		err := cluster.AssignLoadBalancers(ctx, func(*corev1.Service) string { return "127.0.0.1" })
		if err != nil && ctx.Err() == nil {
			slog.Warn("cannot assign load balancer addresses", "error", err)
		}
	}, time.Second)
}
