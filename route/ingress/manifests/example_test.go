package manifests_test

import (
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// Translate a directory of manifests and print each problem with its position.
func Example() {
	var set manifests.Set
	if err := set.ReadPath("testdata/deploy"); err != nil {
		log.Fatal(err)
	}
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	if err != nil {
		log.Fatal(err)
	}
	result := dispatcher.Dispatch(set.Ingresses(), set.Cluster())
	fmt.Println(result.Entries[0].Backends[0].Upstream)
	for _, p := range result.Problems {
		fmt.Println(set.Locate(p.Source, p.Origin), p.Code)
	}
	// Output:
	// web.default.svc.cluster.local:8080
	// testdata/deploy/shop.yaml:14:9 unknown-service
}

// A malformed object is reported and the others are kept.
func ExampleSet_Read() {
	const text = `apiVersion: networking.k8s.io/v1
kind: IngressList
items:
- metadata: {name: bad}
  spec: {rules: shop.example}
- metadata: {name: good}
  spec: {rules: [{host: shop.example}]}
`
	var set manifests.Set
	if err := set.Read("list.yaml", strings.NewReader(text)); err != nil {
		log.Fatal(err)
	}
	fmt.Println(set.Problems[0])
	fmt.Println(set.Ingresses()[0].Name)
	// Output:
	// list.yaml:5:17: error: Ingress default/bad: manifest-object: "shop.example" is a string: write a list
	// good
}

func ExampleSet_ReadFS() {
	var set manifests.Set
	if err := set.ReadFS(os.DirFS("testdata"), "."); err != nil {
		log.Fatal(err)
	}
	for _, o := range set.Objects() {
		fmt.Println(o.Position(), o.Ref)
	}
	// Output:
	// deploy/shop.yaml:1:1 networking.k8s.io Ingress default/shop
	// deploy/shop.yaml:18:1 Service default/web
}

// Decode objects of any kind into a type of your own.
func ExampleSet_OfKind() {
	var set manifests.Set
	if err := set.ReadPath("testdata/deploy"); err != nil {
		log.Fatal(err)
	}
	for _, o := range set.OfKind("", "Service") {
		var service struct {
			Spec struct{ Ports []struct{ Port int } }
		}
		if err := o.Decode(&service); err != nil {
			log.Fatal(err)
		}
		fmt.Println(o.Locate("spec.ports[0].port"), service.Spec.Ports[0].Port)
	}
	// Output: testdata/deploy/shop.yaml:24:24 8080
}

func ExampleParse() {
	objects, err := manifests.Parse("mesh.yaml", []byte("enableTracing: yes\n---\nkind: Namespace\n"))
	if err != nil {
		log.Fatal(err)
	}
	for _, o := range objects {
		fmt.Printf("%v %q %s\n", o.Position(), o.Ref.Kind, o.JSON)
	}
	// Output:
	// mesh.yaml:1:1 "" {"enableTracing":true}
	// mesh.yaml:3:1 "Namespace" {"kind":"Namespace"}
}

// Pass the controller's ConfigMap to its dialect.
func ExampleSet_ConfigMaps() {
	const text = `kind: ConfigMap
metadata: {name: ingress-nginx-controller}
data:
  proxy-body-size: 8m
  http-redirect-code: "200"
---
kind: Ingress
metadata: {name: web}
spec:
  rules:
  - host: shop.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}
`
	var set manifests.Set
	if err := set.Read("cluster.yaml", strings.NewReader(text)); err != nil {
		log.Fatal(err)
	}
	configs, problems := set.ConfigMaps(nil)
	t := nginx.New(&nginx.Options{ConfigMap: configs["nginx"]}).Rewrite(set.Ingresses(), set.Cluster())
	fmt.Println(t.Entries[0].MaxBodySize)
	for _, p := range append(problems, t.Problems...) {
		fmt.Println(set.Locate(p.Source, p.Origin), p.Code)
	}
	// Output:
	// 8388608
	// cluster.yaml:5:24 nginx-value
}
