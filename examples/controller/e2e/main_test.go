// Package e2e tests the controller against a real API server. Each replica is a
// process with the arguments and the rights that deploy/ gives it.
package e2e

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/readdress/readdress/examples/controller/internal/controller"
	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

const (
	// own is the controller's namespace, and the name of all objects in deploy/.
	own = "readdress"
	// publicIP is the address of its load balancer.
	publicIP = "198.51.100.1"
	// patience only ends a test that has failed.
	patience = time.Minute
)

// All tests share one cluster, and run one after another.
var (
	cluster    *testcluster.Cluster
	kubeconfig string // of the ServiceAccount
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "replica" {
		if err := runReplica(os.Args[2:]); err != nil {
			log.Fatal(err)
		}
		return
	}
	m.Run()
	if cluster != nil {
		cluster.Close()
	}
}

// runReplica is the controller's main function with a short Lease and a network that
// stays on loopback. As with public DNS, the hosts of Ingresses lead back to it.
func runReplica(args []string) error {
	cfg, flags := controller.Config{LeaseDuration: 5 * time.Second}, flag.NewFlagSet("replica", flag.ContinueOnError)
	cfg.RegisterFlags(flags)
	if err := flags.Parse(args); err != nil {
		return err
	}
	cfg.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if strings.HasSuffix(addr, ".test:80") {
			return new(net.Dialer).DialContext(ctx, network, cfg.HTTP)
		}
		return testcluster.Dial(ctx, network, addr)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	return controller.Run(ctx, cfg)
}

var startCluster = sync.OnceValue(func() (err error) {
	ctx := context.Background()
	if cluster, err = testcluster.Start(ctx); err != nil {
		return err
	}
	if kubeconfig, err = cluster.Deploy(ctx); err != nil {
		return err
	}
	return publish(ctx, publicIP)
})

// publish gives the controller's Service an address, as a cloud would.
func publish(ctx context.Context, ip string) error {
	_, err := cluster.Client.CoreV1().Services(own).Patch(ctx, own, types.MergePatchType, addressPatch(ip), metav1.PatchOptions{}, "status")
	return err
}

func addressPatch(ip string) []byte {
	return fmt.Appendf(nil, `{"status": {"loadBalancer": {"ingress": [{"ip": %q}]}}}`, ip)
}

// await waits until get returns want.
func await[T any](t *testing.T, want T, get func() T, message ...any) {
	t.Helper()
	got := get()
	for deadline := time.Now().Add(patience); !assert.ObjectsAreEqual(want, got) && time.Now().Before(deadline); got = get() {
		time.Sleep(20 * time.Millisecond)
	}
	require.Equal(t, want, got, message...)
}
