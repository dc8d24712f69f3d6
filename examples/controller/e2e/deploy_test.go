package e2e

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/readdress/readdress/examples/controller/internal/controller"
)

// deployment returns the Deployment of deploy/.
func deployment(t *testing.T) *appsv1.Deployment {
	t.Helper()
	data, err := os.ReadFile("../deploy/20-controller.yaml")
	require.NoError(t, err)
	var d *appsv1.Deployment
	for document := range strings.SplitSeq(string(data), "\n---\n") {
		if strings.Contains(document, "\nkind: Deployment\n") {
			require.NoError(t, yaml.UnmarshalStrict([]byte(document), &d))
		}
	}
	require.NotNil(t, d)
	return d
}

func TestDeploymentArgs(t *testing.T) { checkArgs(t, deployment(t)) }

// checkArgs checks that the pods of d fit their arguments, and returns those.
func checkArgs(t *testing.T, d *appsv1.Deployment) controller.Config {
	pod := d.Spec.Template.Spec
	var cfg controller.Config
	flags := flag.NewFlagSet("controller", flag.ContinueOnError)
	cfg.RegisterFlags(flags)
	require.NoError(t, flags.Parse(pod.Containers[0].Args))
	assert.Empty(t, flags.Args())
	assert.Equal(t, d.Namespace, cfg.Namespace)
	assert.Greater(t, time.Duration(*pod.TerminationGracePeriodSeconds)*time.Second, cfg.ShutdownDelay+cfg.DrainTimeout)
	probe := pod.Containers[0].ReadinessProbe
	assert.Greater(t, time.Duration((probe.FailureThreshold-1)*probe.PeriodSeconds)*time.Second, cfg.ShutdownDelay, "the pod must stay ready during the delay")

	ports := values{}
	for _, p := range pod.Containers[0].Ports {
		ports[p.Name] = fmt.Sprint(":", p.ContainerPort)
	}
	assert.Equal(t, values{"http": cfg.HTTP, "https": cfg.HTTPS, "admin": cfg.Admin}, ports)
	return cfg
}

func TestPod(t *testing.T) {
	newNamespace(t)
	pod := &corev1.Pod{Name: own, Spec: deployment(t).Spec.Template.Spec}
	container, r := &pod.Spec.Containers[0], start(t)
	for _, probe := range []*corev1.Probe{container.ReadinessProbe, container.LivenessProbe} {
		assert.Equal(t, "admin", probe.HTTPGet.Port.String())
		r.expect("200", admin+probe.HTTPGet.Path)
	}

	admit := func() error {
		_, err := cluster.Client.CoreV1().Pods(own).Create(t.Context(), pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return err
	}
	assert.NoError(t, admit())
	container.SecurityContext = nil
	assert.ErrorContains(t, admit(), `violates PodSecurity "restricted`)
}

func TestServiceAccountIsLimited(t *testing.T) {
	newNamespace(t)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	reviews := kubernetes.NewForConfigOrDie(config).AuthorizationV1().SelfSubjectAccessReviews()
	for action, want := range map[authorizationv1.ResourceAttributes]bool{
		{Verb: "watch", Resource: "secrets"}:                       true,
		{Verb: "create", Resource: "secrets", Namespace: own}:      false,
		{Verb: "list", Resource: "pods", Namespace: own}:           false,
		{Verb: "list", Resource: "configmaps", Namespace: "other"}: false,
		{Verb: "patch", Resource: "services", Namespace: "other"}:  false,

		{Verb: "patch", Group: "networking.k8s.io", Resource: "ingresses", Namespace: own}:                false,
		{Verb: "update", Group: "coordination.k8s.io", Resource: "leases", Namespace: own, Name: "other"}: false,
	} {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &action}}
		review, err := reviews.Create(t.Context(), review, metav1.CreateOptions{})
		require.NoError(t, err)
		assert.Equal(t, want, review.Status.Allowed, action)
	}
}
