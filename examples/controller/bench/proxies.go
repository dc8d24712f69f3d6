package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// A proxy is a row of the results.
type proxy struct {
	name  string
	needs []string // programs on PATH
	// prepare returns the command line that serves the Ingresses at addr.
	prepare func(ctx context.Context, b *bench, addr string) ([]string, error)
}

var proxies = []proxy{
	{name: "readdress", prepare: buildController},
	traefik("Traefik, no throttle", "0s", "kubernetesIngress", "allowExternalNameServices: true"),
	traefik("Traefik, default throttle", "2s", "kubernetesIngress", "allowExternalNameServices: true"),
	traefik("Traefik for ingress-nginx, no throttle", "0s", "kubernetesIngressNGINX", ""),
}

func buildController(ctx context.Context, b *bench, addr string) ([]string, error) {
	program := filepath.Join(b.cluster.Dir, "controller")
	if out, err := exec.CommandContext(ctx, "go", "build", "-o", program, testcluster.Module).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("go build: %w\n%s", err, out)
	}
	return []string{program, "-kubeconfig", b.kubeconfig, "-ingress-class", class, "-external-names",
		"-http", addr, "-https", "127.0.0.1:0", "-admin", "127.0.0.1:0", "-shutdown-delay", "0s"}, nil
}

const traefikConfig = `
global: {checkNewVersion: false, sendAnonymousUsage: false}
entryPoints:
  web: {address: %q}
providers:
  providersThrottleDuration: %s
  %s:
    endpoint: %q
    token: %q
    certAuthFilePath: %q
    ingressClass: %s
    %s
`

// traefik configures Traefik with a file. Flags would lose to a file that it
// finds in /etc or in the home directory.
func traefik(name, throttle, provider, option string) proxy {
	prepare := func(_ context.Context, b *bench, addr string) ([]string, error) {
		api, file := b.cluster.Config, filepath.Join(b.cluster.Dir, "traefik.yaml")
		config := fmt.Appendf(nil, traefikConfig, addr, throttle, provider, api.Host, api.BearerToken, api.CAFile, class, option)
		return []string{"traefik", "--configFile=" + file}, os.WriteFile(file, config, 0o600)
	}
	return proxy{name: name, needs: []string{"traefik"}, prepare: prepare}
}
