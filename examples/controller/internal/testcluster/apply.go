package testcluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/gateway-api/pkg/consts"
)

// Apply applies YAML documents in order, like kubectl apply --server-side.
// Objects without a namespace go into the given one, or into "default". Missing
// namespaces are created, and a CRD can be used as soon as it is applied.
func (c *Cluster) Apply(ctx context.Context, namespace, manifests string) error {
	return c.forEach(namespace, manifests, func(client dynamic.ResourceInterface, object *unstructured.Unstructured) error {
		if err := c.createNamespace(ctx, object.GetNamespace()); err != nil {
			return err
		}
		_, err := client.Apply(ctx, object.GetName(), object, metav1.ApplyOptions{FieldManager: "testcluster", Force: true})
		if err == nil && object.GetKind() == "CustomResourceDefinition" {
			return c.awaitCRD(ctx, object)
		}
		return err
	})
}

// ApplyDir applies the .yaml files of a directory, except kustomization.yaml.
func (c *Cluster) ApplyDir(ctx context.Context, dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		if name := file.Name(); filepath.Ext(name) == ".yaml" && name != "kustomization.yaml" {
			if err := c.applyFile(ctx, filepath.Join(dir, name)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Cluster) applyFile(ctx context.Context, name string) error {
	manifests, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	if err := c.Apply(ctx, "", string(manifests)); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// Delete deletes the objects that [Cluster.Apply] would apply.
func (c *Cluster) Delete(ctx context.Context, namespace, manifests string) error {
	return c.forEach(namespace, manifests, func(client dynamic.ResourceInterface, object *unstructured.Unstructured) error {
		return client.Delete(ctx, object.GetName(), metav1.DeleteOptions{})
	})
}

// forEach calls f with each object and the client for its kind and namespace.
func (c *Cluster) forEach(namespace, manifests string, f func(dynamic.ResourceInterface, *unstructured.Unstructured) error) error {
	decoder := yaml.NewYAMLToJSONDecoder(strings.NewReader(manifests))
	for n := 1; ; n++ {
		var object *unstructured.Unstructured
		switch err := decoder.Decode(&object); {
		case err == io.EOF:
			return nil
		case err != nil:
			return fmt.Errorf("document %d: %w", n, err)
		case object == nil:
			continue
		}
		kind := object.GroupVersionKind()
		mapping, err := c.mapper.RESTMapping(kind.GroupKind(), kind.Version)
		if err != nil {
			return fmt.Errorf("document %d: %w", n, err)
		}
		if mapping.Scope.Name() == meta.RESTScopeNameNamespace {
			object.SetNamespace(cmp.Or(object.GetNamespace(), namespace, "default"))
		}
		if err := f(c.Dynamic.Resource(mapping.Resource).Namespace(object.GetNamespace()), object); err != nil {
			return fmt.Errorf("%s %s: %w", kind.Kind, object.GetName(), err)
		}
	}
}

func (c *Cluster) createNamespace(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	namespace := &corev1.Namespace{Name: name}
	_, err := c.Client.CoreV1().Namespaces().Create(ctx, namespace, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

// awaitCRD waits until discovery lists the resource that a CRD defines.
func (c *Cluster) awaitCRD(ctx context.Context, crd *unstructured.Unstructured) error {
	resource := schema.ParseGroupResource(crd.GetName()).WithVersion("")
	return Await(ctx, func(context.Context) error {
		c.mapper.Reset()
		_, err := c.mapper.KindsFor(resource)
		return err
	})
}

// InstallGatewayAPI applies the CRDs that the controller watches, from the Gateway
// API's Go module. The channel is "standard", as in a new cluster, or "experimental".
// more names further resources.
func (c *Cluster) InstallGatewayAPI(ctx context.Context, channel string, more ...string) error {
	download := exec.CommandContext(ctx, "go", "mod", "download", "-json", "sigs.k8s.io/gateway-api@"+consts.BundleVersion)
	download.Dir = c.Dir // outside of any module, whose go.sum it would change
	out, err := download.Output()
	var module struct{ Dir string }
	if err := errors.Join(err, json.Unmarshal(out, &module)); err != nil {
		return fmt.Errorf("%s: %w\n%s", download, err, out)
	}
	for _, resource := range append([]string{"backendtlspolicies", "gatewayclasses", "gateways", "httproutes", "referencegrants"}, more...) {
		name := filepath.Join(module.Dir, "config/crd", channel, "gateway.networking.k8s.io_"+resource+".yaml")
		if err := c.applyFile(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
