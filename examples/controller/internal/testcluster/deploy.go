package testcluster

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Module is the import path of the controller.
const Module = "github.com/readdress/readdress/examples/controller"

// Deploy applies the controller's manifests and returns a kubeconfig file for its
// ServiceAccount. Running the controller is left to the caller.
func (c *Cluster) Deploy(ctx context.Context) (kubeconfig string, err error) {
	dir, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", Module).Output()
	if err != nil {
		return "", fmt.Errorf("cannot find deploy/: run this in examples/controller of a checkout (go list: %w)", err)
	}
	if err := c.ApplyDir(ctx, filepath.Join(strings.TrimSpace(string(dir)), "deploy")); err != nil {
		return "", err
	}
	_, kubeconfig, err = c.ServiceAccount(ctx, "readdress", "readdress")
	return kubeconfig, err
}

// AssignLoadBalancers stands in for a cloud provider. It gives an IP address to
// each Service of type LoadBalancer that has none yet.
func (c *Cluster) AssignLoadBalancers(ctx context.Context, ip func(*corev1.Service) string) error {
	services, err := c.Client.CoreV1().Services("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, s := range services.Items {
		if s.Spec.Type == corev1.ServiceTypeLoadBalancer && len(s.Status.LoadBalancer.Ingress) == 0 {
			s.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: ip(&s)}}
			if _, err := c.Client.CoreV1().Services(s.Namespace).UpdateStatus(ctx, &s, metav1.UpdateOptions{}); err != nil {
				return err
			}
		}
	}
	return nil
}
