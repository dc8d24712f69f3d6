package testcluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

func TestCluster(t *testing.T) {
	c, ctx := New(t), t.Context()
	const manifests = `
# An empty document.
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: nobody}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: web}, spec: {}}
`
	require.NoError(t, c.Apply(ctx, "shop", manifests))
	require.ErrorContains(t, c.Apply(ctx, "shop", strings.Replace(manifests, "spec: {}", "spec: {rulez: []}", 1)), "rulez")
	config, _, err := c.ServiceAccount(ctx, "shop", "nobody")
	require.NoError(t, err)

	blue, green := NewBackend("blue", nil), NewBackend("green", nil)
	defer blue.Close()
	defer green.Close()
	require.NoError(t, c.SetService(ctx, "shop", "web", blue, green))
	require.NoError(t, c.SetService(ctx, "shop", "web", green))

	c.StopAPIServer()
	require.NoError(t, c.StartAPIServer(ctx))

	slices, err := c.Client.DiscoveryV1().EndpointSlices("shop").List(ctx, metav1.ListOptions{})
	require.NoError(t, err)
	require.Len(t, slices.Items, 1)
	require.EqualValues(t, green.Port, *slices.Items[0].Ports[0].Port)

	_, err = kubernetes.NewForConfigOrDie(config).CoreV1().Secrets("shop").List(ctx, metav1.ListOptions{})
	require.True(t, apierrors.IsForbidden(err), "the account has to be known and have no rights: %v", err)

	require.NoError(t, c.Delete(ctx, "shop", manifests))
	require.True(t, apierrors.IsNotFound(c.Delete(ctx, "shop", manifests)))
	c.Close()
	require.NoDirExists(t, c.Dir)
}

func TestDial(t *testing.T) {
	b := NewBackend("blue", nil)
	defer b.Close()
	client := &http.Client{Transport: &http.Transport{DialContext: Dial}}
	response, err := client.Get("http://" + b.Addr() + "/a%2Fb?c")
	require.NoError(t, err)
	defer response.Body.Close()
	var echo Echo
	require.NoError(t, json.NewDecoder(response.Body).Decode(&echo))
	require.Equal(t, "blue /a%2Fb?c", echo.Backend+" "+echo.Target)

	for _, host := range []string{"127.0.0.1", "localhost"} {
		_, err := Dial(t.Context(), "tcp", fmt.Sprintf("%s:%d", host, b.Port))
		require.ErrorContains(t, err, "outside of the test cluster's network")
	}
}

func TestMissingPrograms(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := Start(t.Context())
	require.ErrorContains(t, err, "conda-forge etcd kubernetes-server")
}

func TestAwaitReportsExit(t *testing.T) {
	p, err := StartProcess(filepath.Join(t.TempDir(), "log"), os.Args[0], "-test.count=many")
	require.NoError(t, err)
	err = p.Await(t.Context(), func(context.Context) error { return errors.New("not ready") })
	require.ErrorContains(t, err, "exit status 2")
}

func TestProcessDiesWithParent(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux kills the children of a process")
	}
	if os.Getenv("TESTCLUSTER_PARENT") != "" {
		child, err := StartProcess(os.DevNull, "sleep", "600")
		require.NoError(t, err)
		fmt.Print(child.Pid())
		os.Exit(1)
	}
	t.Setenv("TESTCLUSTER_PARENT", "1")
	parent, err := StartProcess(filepath.Join(t.TempDir(), "log"), os.Args[0], "-test.run="+t.Name())
	require.NoError(t, err)
	<-parent.Done()
	require.Regexp(t, `^\d+$`, parent.Log())
	require.NoError(t, Await(t.Context(), func(context.Context) error {
		// A process that has exited has no command line, even before it is reaped.
		if command, _ := os.ReadFile("/proc/" + parent.Log() + "/cmdline"); len(command) > 0 {
			return errors.New("the child is still running")
		}
		return nil
	}))
}
