// Package testcluster runs a real Kubernetes API server, its etcd and HTTP
// backends on loopback. There is no kubelet and no controller manager, so no pod
// runs and nothing is garbage collected. The user's kubeconfig is never read.
//
// The envtest package of controller-runtime does a similar job, but its servers
// outlive a test that panics or times out. On Linux, these do not.
package testcluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/util/cert"
)

// A Cluster is an API server with RBAC and the Gateway API's CRDs. Its clients
// and its kubeconfig have an administrator's rights. Its methods are safe for
// concurrent use, except for those that start and stop servers.
type Cluster struct {
	Config     *rest.Config
	Client     kubernetes.Interface
	Dynamic    dynamic.Interface
	Kubeconfig string // the name of a file
	Dir        string // a temporary directory that Close removes

	addr, etcdURL   string
	etcd, apiServer *Process
	mapper          *restmapper.DeferredDiscoveryRESTMapper
}

// condaPackages maps programs to their packages on conda-forge.
var condaPackages = map[string]string{
	"curl":           "curl",
	"etcd":           "etcd",
	"kube-apiserver": "kubernetes-server",
	"kubectl":        "kubernetes-client",
	"traefik":        "traefik",
}

// Installed returns an error that says what to install, unless etcd,
// kube-apiserver and the other programs are all on PATH.
func Installed(others ...string) error {
	var programs, packages string
	for _, program := range append([]string{"etcd", "kube-apiserver"}, others...) {
		if _, err := exec.LookPath(program); err != nil {
			programs += " " + program
			packages += " " + condaPackages[program]
		}
	}
	if programs == "" {
		return nil
	}
	return fmt.Errorf("not installed:%s (run micromamba create -p DIR -c conda-forge%s, then add DIR/bin to PATH)", programs, packages)
}

// Require skips the test under -short, or if [Installed] returns an error. With
// READDRESS_LIVE=1, as in CI, a missing program fails the test instead.
func Require(t testing.TB, others ...string) {
	t.Helper()
	if testing.Short() {
		t.Skip("-short: this test starts kube-apiserver")
	}
	if err := Installed(others...); err != nil {
		if os.Getenv("READDRESS_LIVE") == "1" {
			t.Fatal(err)
		}
		t.Skip(err)
	}
}

// New calls [Require] and starts a cluster that is closed when the test ends.
func New(t testing.TB) *Cluster {
	t.Helper()
	Require(t)
	c, err := Start(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Start starts a cluster and waits until it is ready. The context only limits
// that wait: the cluster runs until [Cluster.Close].
func Start(ctx context.Context) (*Cluster, error) {
	if err := Installed(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "readdress-cluster-")
	if err != nil {
		return nil, err
	}
	c := &Cluster{Dir: dir}
	if err := c.start(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) (err error) {
	addrs := FreeAddrs(3)
	c.addr, c.etcdURL = addrs[0], "http://"+addrs[1]
	peer := "http://" + addrs[2]
	c.etcd, err = StartProcess(c.file("etcd.log"), "etcd", "--data-dir="+c.file("etcd"), "--unsafe-no-fsync",
		"--listen-client-urls="+c.etcdURL, "--advertise-client-urls="+c.etcdURL,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	if err != nil {
		return err
	}
	if err := c.createAdmin(); err != nil {
		return err
	}
	if err := c.etcd.AwaitURL(ctx, c.etcdURL+"/health"); err != nil {
		return err
	}
	if err := c.StartAPIServer(ctx); err != nil {
		return err
	}
	return c.InstallGatewayAPI(ctx, "standard")
}

// createAdmin writes the credentials that the API server starts with, and makes
// the clients that use them.
func (c *Cluster) createAdmin() error {
	certificate, key, err := cert.GenerateSelfSignedCertKey("127.0.0.1", nil, nil)
	if err != nil {
		return err
	}
	token := rand.Text()
	err = errors.Join(
		os.WriteFile(c.file("tls.crt"), certificate, 0o600),
		os.WriteFile(c.file("tls.key"), key, 0o600),
		os.WriteFile(c.file("tokens.csv"), []byte(token+",admin,admin,system:masters\n"), 0o600))
	if err != nil {
		return err
	}
	if c.Config, c.Kubeconfig, err = c.login(token); err != nil {
		return err
	}
	c.Config.QPS = -1 // no rate limit
	c.Config.WarningHandler = rest.NoWarnings{}
	if c.Client, err = kubernetes.NewForConfig(c.Config); err != nil {
		return err
	}
	c.mapper = restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(c.Client.Discovery()))
	c.Dynamic, err = dynamic.NewForConfig(c.Config)
	return err
}

// login returns a client configuration for a token, and a kubeconfig file that
// says the same.
func (c *Cluster) login(token string) (*rest.Config, string, error) {
	config := &rest.Config{Host: "https://" + c.addr, BearerToken: token}
	config.CAFile = c.file("tls.crt")
	name := c.file("kubeconfig-" + rand.Text()[:8])
	return config, name, clientcmd.WriteToFile(api.Config{
		Clusters:       map[string]*api.Cluster{"test": {Server: config.Host, CertificateAuthority: config.CAFile}},
		AuthInfos:      map[string]*api.AuthInfo{"test": {Token: token}},
		Contexts:       map[string]*api.Context{"test": {Cluster: "test", AuthInfo: "test"}},
		CurrentContext: "test",
	}, name)
}

// ServiceAccount returns a client configuration and a kubeconfig file with the
// rights of an existing ServiceAccount. They are valid for 30 days.
func (c *Cluster) ServiceAccount(ctx context.Context, namespace, name string) (config *rest.Config, kubeconfig string, err error) {
	request := &authenticationv1.TokenRequest{}
	request.Spec.ExpirationSeconds = new(int64(30 * 24 * 60 * 60))
	response, err := c.Client.CoreV1().ServiceAccounts(namespace).CreateToken(ctx, name, request, metav1.CreateOptions{})
	if err != nil {
		return nil, "", err
	}
	return c.login(response.Status.Token)
}

// StartAPIServer starts the API server again after [Cluster.StopAPIServer], with
// the same address, credentials and objects, and waits until it is ready.
func (c *Cluster) StartAPIServer(ctx context.Context) error {
	host, port, err := net.SplitHostPort(c.addr)
	if err != nil {
		return err
	}
	key := c.file("tls.key")
	c.apiServer, err = StartProcess(c.file("kube-apiserver.log"), "kube-apiserver", "--etcd-servers="+c.etcdURL,
		"--bind-address="+host, "--advertise-address="+host, "--secure-port="+port,
		"--tls-cert-file="+c.file("tls.crt"), "--tls-private-key-file="+key,
		"--token-auth-file="+c.file("tokens.csv"), "--authorization-mode=RBAC",
		"--service-account-issuer=test", "--service-account-key-file="+key, "--service-account-signing-key-file="+key,
		"--service-cluster-ip-range=198.18.0.0/16",   // reserved for tests by RFC 2544
		"--endpoint-reconciler-type=none",            // loopback is not a valid endpoint
		"--disable-admission-plugins=ServiceAccount") // nothing creates the default accounts
	if err != nil {
		return err
	}
	return c.apiServer.Await(ctx, func(ctx context.Context) error {
		return c.Client.Discovery().RESTClient().Get().AbsPath("/readyz").Do(ctx).Error()
	})
}

// StopAPIServer kills the API server. Its objects stay in etcd.
func (c *Cluster) StopAPIServer() { c.apiServer.Stop() }

// Close stops the servers and removes their files.
func (c *Cluster) Close() {
	c.apiServer.Stop()
	c.etcd.Stop()
	os.RemoveAll(c.Dir)
}

func (c *Cluster) file(name string) string { return filepath.Join(c.Dir, name) }
