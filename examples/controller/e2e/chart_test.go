package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/readdress/readdress/route/ingress/manifests"
)

// render renders the chart as a release that is named after its namespace. args are for helm.
func (ns *namespace) render(values string, args ...string) (string, error) {
	if _, err := exec.LookPath("helm"); err != nil && os.Getenv("READDRESS_LIVE") == "" {
		ns.t.Skip("helm is not installed; conda-forge has it as kubernetes-helm")
	}
	var stderr strings.Builder
	helm := exec.CommandContext(ns.t.Context(), "helm", "template", ns.name, "../chart", "--namespace", ns.name, "--values", "-", "--kubeconfig", os.DevNull)
	helm.Args = append(helm.Args, args...)
	helm.Stdin, helm.Stderr = strings.NewReader(values), &stderr
	out, err := helm.Output()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, &stderr)
	}
	return string(out), nil
}

// install applies the chart, and starts a replica with its arguments and its rights.
func (ns *namespace) install(values string, args ...any) *replica {
	ns.t.Helper()
	r := ns.launch(values, args...)
	r.await("200", admin+"/readyz")
	return r
}

// launch is install without waiting for the replica.
func (ns *namespace) launch(values string, args ...any) *replica {
	t := ns.t
	t.Helper()
	rendered, err := ns.render(fmt.Sprintf(values, args...), "--dry-run=server", "--kubeconfig", cluster.Kubeconfig)
	require.NoError(t, err)
	ns.apply("%s", rendered)
	d, err := cluster.Client.AppsV1().Deployments(ns.name).Get(t.Context(), ns.name, metav1.GetOptions{})
	require.NoError(t, err)

	pod := &corev1.Pod{Name: ns.name, Spec: d.Spec.Template.Spec}
	_, err = cluster.Client.CoreV1().Pods(own).Create(t.Context(), pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
	require.NoError(t, err, "the pod must meet the restricted security standard")

	_, kubeconfig, err := cluster.ServiceAccount(t.Context(), ns.name, pod.Spec.ServiceAccountName)
	require.NoError(t, err)
	return launchAs(t, kubeconfig, d)
}

func TestChart(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.certificate("shop", "shop", "shop.test")
	ns.ingress("shop", spec{class: "nginx", secret: "shop"})
	const headers = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: headers}\ndata: {Team: %s}"
	ns.apply(headers, "blue")
	r := newNamespace(t).install(`{config: {hsts-max-age: 63072000, add-headers: %s/headers}, service: {spec: {externalIPs: [%s]}}}`, ns.name, publicIP)

	header := r.expect("200 web /", "https://shop.test/").Header
	assert.Contains(t, header.Get("Strict-Transport-Security"), "max-age=63072000")
	assert.Equal(t, "blue", header.Get("Team"))
	ns.apply(headers, "red")
	await(t, "red", func() string { return r.expect("200 web /", "https://shop.test/").Header.Get("Team") })
	const class = "apiVersion: networking.k8s.io/v1\nkind: IngressClass\nmetadata: {name: public}\nspec: {controller: k8s.io/ingress-nginx}"
	ns.apply(class)
	ns.ingress("public", spec{class: "public"})
	r.await("200 web /", "http://public.test/")
	r.expect("404", "https://unknown.test/")
	r.awaitLog(`"host":"unknown.test"`)
	ns.awaitAddress("shop", publicIP)
	assert.Zero(t, r.metric("stale_watches"), "it needs no right to the CRDs")
}

func TestChartForChosenNamespaces(t *testing.T) {
	a, b, old := newNamespace(t, "web"), newNamespace(t, "web"), newNamespace(t, "web", "fallback")
	for name, ns := range map[string]*namespace{"a": a, "b": b, "old": old} {
		ns.ingress(name, spec{class: "chosen"})
	}
	old.certificate("default", "default")
	old.apply("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {block-user-agents: Spider}")
	r := newNamespace(t).install(`{watchNamespaces: [%s, %s], gatewayAPI: true, writeStatus: false, ingressClass: {name: chosen, create: true},
		existingConfigMap: %s/settings, defaultCertificate: %[3]s/default, defaultBackend: %[3]s/fallback, service: {type: ClusterIP}}`, a.name, b.name, old.name)

	r.expect("200 web /", "http://a.test/")
	r.expect("200 web /", "http://b.test/")
	r.expect("403", "http://b.test/", "User-Agent: Spider")
	r.expect("200 fallback /", "http://old.test/")
	r.awaitCertificate("default", "https://a.test/")
	r.awaitMetric(1, "leader")
}

func TestChartWaitsForItsConfigMap(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{class: "nginx"})
	r := newNamespace(t).launch(`existingConfigMap: %s/settings`, ns.name)
	why := "the ConfigMap " + ns.name + "/settings does not exist"
	r.awaitLog(why)
	assert.Contains(t, r.expect("503", admin+"/readyz").body, why)

	ns.apply("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {whitelist-source-range: 10.0.0.0/8}")
	r.await("200", admin+"/readyz")
	r.expect("403", "http://shop.test/")
}

func TestChartWithDeletedNamespaces(t *testing.T) {
	shop, leaving := newNamespace(t, "web"), newNamespace(t, "web")
	shop.ingress("shop", spec{class: "nginx"})
	// Nothing finishes a deletion here, so this namespace stays as one with a stuck finalizer does.
	require.NoError(t, cluster.Client.CoreV1().Namespaces().Delete(t.Context(), leaving.name, metav1.DeleteOptions{}))
	r := newNamespace(t).install(`{watchNamespaces: [%s, %s, gone], gatewayAPI: true, writeStatus: false}`, shop.name, leaving.name)
	r.expect("200 web /", "http://shop.test/")
	r.awaitLog("counts as empty: check -watch-namespace namespace=gone")
	assert.Zero(t, r.metric("stale_watches"))
	assert.Zero(t, r.metric("api_denials_total"))

	r = launchAs(t, r.kubeconfig, deployment(t), "-watch-namespace=default")
	r.awaitLog(`cannot list resource \"ingresses\"`)
	assert.NotContains(t, r.Log(), "counts as empty", "this namespace exists, and only the right is missing")
	r.expect("503", admin+"/readyz")
}

func TestChartCarriesOverTheOldInstallation(t *testing.T) {
	ns := newNamespace(t)
	rendered, err := ns.render(`{ingressClass: {name: kept, create: true, default: true}, config: {whitelist-source-range: 10.0.0.0/8}, podAnnotations: {port: 8081},
		service: {loadBalancerSourceRanges: [203.0.113.0/24], loadBalancerClass: example.com/lb, annotations: {internal: true, timeout: 3600000}}}`)
	require.NoError(t, err)
	ns.apply("%s", rendered)

	service, err := cluster.Client.CoreV1().Services(ns.name).Get(t.Context(), ns.name, metav1.GetOptions{})
	require.NoError(t, err)
	assert.Equal(t, []string{"203.0.113.0/24"}, service.Spec.LoadBalancerSourceRanges)
	assert.Equal(t, new("example.com/lb"), service.Spec.LoadBalancerClass)
	assert.Equal(t, values{"internal": "true", "timeout": "3600000"}, service.Annotations)

	d, err := cluster.Client.AppsV1().Deployments(ns.name).Get(t.Context(), ns.name, metav1.GetOptions{})
	require.NoError(t, err)
	assert.Equal(t, 240*time.Second, checkArgs(t, d).DrainTimeout, "the default of worker-shutdown-timeout")

	ns.ingress("classless", spec{class: "null"})
	assert.Equal(t, new("kept"), ns.get("classless").Spec.IngressClassName)

	var set manifests.Set
	require.NoError(t, set.Read("chart.yaml", strings.NewReader(rendered)))
	found, _ := set.ConfigMaps(nil)
	require.NotNil(t, found["nginx"], "the tool has to recognise the ConfigMap")
	assert.Equal(t, "nginx", set.Cluster().Classes["kept"])
}

func TestChartSetsTheRouteBudget(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{class: "nginx", annotations: values{"server-alias": "a.test,b.test,c.test,d.test,e.test,f.test"}})
	r := newNamespace(t).install(`routeBudget: 1`)
	r.expect("200 web /", "http://shop.test/")
	r.expect("404", "http://f.test/")
	r.awaitLog("raise the budget with -route-budget, or the chart's routeBudget")

	for value, want := range map[string]string{"2000000": "-route-budget=2000000", "-1": "-route-budget=-1"} {
		rendered, err := ns.render("routeBudget: " + value)
		require.NoError(t, err)
		assert.Contains(t, rendered, want)
	}
}

func TestWithdrawnRightIsCounted(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.certificate("shop", "old", "shop.test")
	ns.ingress("shop", spec{class: "nginx", secret: "shop"})
	r := ns.install(`watchNamespaces: [%s]`, ns.name)
	expiry := r.expect("200 web /", "https://shop.test/").TLS.PeerCertificates[0].NotAfter
	assert.EqualValues(t, expiry.Unix(), r.metric(`certificate_expiry_timestamp_seconds{host="shop.test",namespace="`+ns.name+`",secret="shop"}`))
	assert.Zero(t, r.metric("api_denials_total"), "it never had a right to the CRDs")

	// The watches stay open, so the replica learns of a new certificate that it cannot read.
	require.NoError(t, cluster.Client.RbacV1().RoleBindings(ns.name).Delete(t.Context(), ns.name+":"+ns.name+":routes", metav1.DeleteOptions{}))
	await(t, true, func() bool {
		ns.certificate("shop", "new", "shop.test")
		return r.metric("api_denials_total") > 0
	})
	r.awaitLog("cannot read Secret")
}

func TestChartRejectsMistakes(t *testing.T) {
	for values, want := range map[string]string{
		`controller: {config: {}}`:                 "controller",
		`defaultCertificate: name`:                 "defaultCertificate",
		`{existingConfigMap: a/b, config: {a: b}}`: "set only one",
	} {
		_, err := (&namespace{t, own}).render(values)
		assert.ErrorContains(t, err, want)
	}
}
