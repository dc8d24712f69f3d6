package endpoints_test

import (
	"encoding/json"
	"fmt"
	"log"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/endpoints"
)

func ExampleIndex() {
	var service endpoints.Service
	if err := json.Unmarshal([]byte(`{
		"metadata": {"namespace": "shop", "name": "cart"},
		"spec": {"ports": [{"name": "http", "port": 80, "targetPort": "web"}]}
	}`), &service); err != nil {
		log.Fatal(err)
	}
	var slice endpoints.Slice
	if err := json.Unmarshal([]byte(`{
		"metadata": {"namespace": "shop", "name": "cart-1", "labels": {"kubernetes.io/service-name": "cart"}},
		"addressType": "IPv4",
		"ports": [{"name": "http", "port": 8080}],
		"endpoints": [{"addresses": ["192.0.2.1"]}, {"addresses": ["192.0.2.2"], "conditions": {"ready": false}}]
	}`), &slice); err != nil {
		log.Fatal(err)
	}

	var index endpoints.Index
	index.SetService(&service)
	index.SetSlice(&slice)
	fmt.Println(index.Lookup(&ingress.Backend{Service: ingress.Service{Namespace: "shop", Name: "cart", Port: 80}}))
	// Output: [192.0.2.1:8080]
}
