package conformance

import (
	"context"
	"io/fs"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
	"sigs.k8s.io/gateway-api/conformance"
	"sigs.k8s.io/gateway-api/conformance/tests"
	"sigs.k8s.io/gateway-api/conformance/utils/config"
	"sigs.k8s.io/gateway-api/conformance/utils/suite"

	"github.com/readdress/readdress/examples/controller/internal/controller"
	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

var profile = suite.GatewayHTTPConformanceProfile

// supported selects the tests that run. Before adding a feature, check that its
// tests connect through the suite's RoundTripper: those for TCP, UDP, TLS and
// gRPC routes dial by themselves, and would leave loopback.
var supported = sets.New(controller.Features...)

func TestConformance(t *testing.T) {
	cluster := testcluster.New(t)
	// The standard channel has no retries.
	require.NoError(t, cluster.InstallGatewayAPI(t.Context(), "experimental"))
	network := startController(t, cluster)

	log.SetLogger(logr.Discard())
	options := client.Options{Scheme: runtime.NewScheme()}
	types := runtime.NewSchemeBuilder(scheme.AddToScheme, apiextensionsv1.AddToScheme, gatewayv1.Install)
	require.NoError(t, types.AddToScheme(options.Scheme))
	admin, err := client.New(cluster.Config, options)
	require.NoError(t, err)

	// conformance.DefaultOptions would read the user's kubeconfig.
	s, err := suite.NewConformanceTestSuite(suite.ConformanceOptions{
		GatewayClassName:     "readdress",
		SupportedFeatures:    supported.UnsortedList(),
		TimeoutConfig:        config.DefaultTimeoutConfig(),
		CleanupTestResources: true,
		Client:               admin,
		ClientOptions:        options,
		Clientset:            cluster.Client,
		RestConfig:           network.logs.config(cluster.Config),
		ManifestFS:           []fs.FS{conformance.Manifests},
		RoundTripper:         network,
		WebSocketDialer:      network,
		Hook: func(t *testing.T, test suite.ConformanceTest, _ *suite.ConformanceTestSuite) {
			assert.Equal(t, supported.HasAll(test.Features...), !t.Skipped(), "README.md is wrong about whether this test runs")
		},
	})
	require.NoError(t, err)
	s.Setup(t, tests.ConformanceTests)
	require.NoError(t, s.Run(t, tests.ConformanceTests))
}

// readConfigMaps is the right that -ca-configmaps needs.
const readConfigMaps = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: configmaps}
rules: [{apiGroups: [""], resources: [configmaps], verbs: [list, watch]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: configmaps}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: configmaps}
subjects: [{kind: ServiceAccount, namespace: readdress, name: readdress}]
`

// startController runs the controller with the rights that deploy/ grants, and a
// node beside it, until the test ends.
func startController(t *testing.T, cluster *testcluster.Cluster) *network {
	kubeconfig, err := cluster.Deploy(t.Context())
	require.NoError(t, err)
	require.NoError(t, cluster.Apply(t.Context(), "", readConfigMaps))
	network := &network{cluster: cluster}
	node := &node{cluster: cluster, network: network, applied: map[string]bool{}}

	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		assert.NoError(t, controller.Run(t.Context(), controller.Config{
			Kubeconfig:   kubeconfig,
			CAConfigMaps: true,
			Listen:       network.listen,
			DialContext:  network.dialPod,
			Logger:       slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
		}))
	})
	running.Go(func() {
		wait.UntilWithContext(t.Context(), func(ctx context.Context) {
			if err := node.sync(ctx); err != nil && ctx.Err() == nil {
				t.Log("the node will try again:", err)
			}
		}, 200*time.Millisecond)
	})
	return network
}
