package conformance

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http/httptest"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	discovery "k8s.io/client-go/applyconfigurations/discovery/v1"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

// A node stands in for the kubelet, the Deployment and EndpointSlice controllers
// and the cloud provider. The suite never changes a Deployment or a Service, so
// it is enough to act on new ones.
type node struct {
	cluster *testcluster.Cluster
	network *network
	pods    []*corev1.Pod
	applied map[string]bool // by the keys passed to once
}

func (n *node) sync(ctx context.Context) error {
	return errors.Join(n.syncPods(ctx), n.syncEndpoints(ctx),
		n.cluster.AssignLoadBalancers(ctx, func(s *corev1.Service) string { return s.Spec.ClusterIP }))
}

// once calls f unless it has succeeded for this key before.
func (n *node) once(key string, f func() error) error {
	if n.applied[key] {
		return nil
	}
	err := f()
	n.applied[key] = err == nil
	return err
}

func (n *node) syncPods(ctx context.Context) error {
	deployments, err := n.cluster.Client.AppsV1().Deployments("").List(ctx, metav1.ListOptions{FieldSelector: "metadata.namespace!=readdress"})
	if err != nil {
		return err
	}
	for _, d := range deployments.Items {
		for replica := range *d.Spec.Replicas {
			if err := n.once(fmt.Sprint(d.UID, "/", replica), func() error { return n.startPod(ctx, &d) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// startPod creates a ready pod, whose ports lead to echo servers.
func (n *node) startPod(ctx context.Context, d *appsv1.Deployment) error {
	pods := n.cluster.Client.CoreV1().Pods(d.Namespace)
	pod := &corev1.Pod{ObjectMeta: d.Spec.Template.ObjectMeta, Spec: d.Spec.Template.Spec}
	pod.GenerateName = d.Name + "-replicaset-" // the suite drops two parts of the name to find the Deployment
	pod.Spec.NodeName = "loopback"
	pod, err := pods.Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		return err
	}

	n.pods = append(n.pods, pod)
	ip := fmt.Sprintf("192.0.2.%d", len(n.pods))
	for port, version := range map[string]int{"3000": 1, "3001": 2} {
		backend := testcluster.NewBackend(pod.Name, &echo{pod: pod.Name, namespace: pod.Namespace, logs: &n.network.logs, protoMajor: version})
		context.AfterFunc(ctx, backend.Close)
		n.network.pods.Store(net.JoinHostPort(ip, port), backend.Addr())
	}
	secure := httptest.NewUnstartedServer(&echo{pod: pod.Name, namespace: pod.Namespace, logs: &n.network.logs, protoMajor: 1})
	secure.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return n.mountTLS(ctx, pod) }}
	secure.Config.ErrorLog = log.New(io.Discard, "", 0) // some handshakes are meant to fail
	secure.StartTLS()
	context.AfterFunc(ctx, secure.Close)
	n.network.pods.Store(ip+":8443", fmt.Sprint(ip, ":", secure.Listener.Addr().(*net.TCPAddr).Port))

	pod.Status.Phase = corev1.PodRunning
	pod.Status.PodIP = ip
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	_, err = pods.UpdateStatus(ctx, pod, metav1.UpdateOptions{})
	return err
}

// mountTLS reads the volumes of a pod: its certificate, and perhaps the CA of its clients.
func (n *node) mountTLS(ctx context.Context, pod *corev1.Pod) (*tls.Config, error) {
	config, core := new(tls.Config), n.cluster.Client.CoreV1()
	for _, v := range pod.Spec.Volumes {
		if v.Secret != nil {
			s, err := core.Secrets(pod.Namespace).Get(ctx, v.Secret.SecretName, metav1.GetOptions{})
			if err != nil {
				return nil, err
			}
			certificate, err := tls.X509KeyPair(s.Data["tls.crt"], s.Data["tls.key"])
			if err != nil {
				return nil, err
			}
			config.Certificates = append(config.Certificates, certificate)
		} else if v.ConfigMap != nil {
			m, err := core.ConfigMaps(pod.Namespace).Get(ctx, v.ConfigMap.Name, metav1.GetOptions{})
			if err != nil {
				return nil, err
			}
			config.ClientAuth, config.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
			config.ClientCAs.AppendCertsFromPEM([]byte(m.Data["ca.crt"]))
		}
	}
	return config, nil
}

func (n *node) syncEndpoints(ctx context.Context) error {
	services, err := n.cluster.Client.CoreV1().Services("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, s := range services.Items {
		slice := n.endpointSlice(&s)
		if len(slice.Endpoints) == 0 {
			continue
		}
		err := n.once(fmt.Sprint(s.UID, "/", len(slice.Endpoints)), func() error {
			_, err := n.cluster.Client.DiscoveryV1().EndpointSlices(s.Namespace).Apply(ctx, slice, metav1.ApplyOptions{FieldManager: "node"})
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// endpointSlice lists the pods that a Service selects.
func (n *node) endpointSlice(s *corev1.Service) *discovery.EndpointSliceApplyConfiguration {
	slice := discovery.EndpointSlice(s.Name, s.Namespace).
		WithLabels(map[string]string{discoveryv1.LabelServiceName: s.Name}).
		WithAddressType(discoveryv1.AddressTypeIPv4)
	for _, p := range s.Spec.Ports {
		port := discovery.EndpointPort().WithName(p.Name).WithProtocol(p.Protocol).WithPort(p.TargetPort.IntVal)
		port.AppProtocol = p.AppProtocol
		slice.WithPorts(port)
	}
	selector := labels.SelectorFromSet(s.Spec.Selector)
	for _, pod := range n.pods {
		if pod.Namespace == s.Namespace && !selector.Empty() && selector.Matches(labels.Set(pod.Labels)) {
			slice.WithEndpoints(discovery.Endpoint().WithAddresses(pod.Status.PodIP).WithConditions(discovery.EndpointConditions().WithReady(true)))
		}
	}
	return slice
}
