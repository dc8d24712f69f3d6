package main

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestCORS(t *testing.T) {
	server := newGateway(t, `
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: api
  annotations:
    nginx.ingress.kubernetes.io/enable-cors: "true"
    nginx.ingress.kubernetes.io/cors-allow-origin: https://shop.example
spec:
  ingressClassName: nginx
  rules:
  - http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: svc, port: {number: 80}}}}]}
`, echo("svc"))
	for _, tt := range []struct {
		method, origin string
		status         int
		allowed        string
	}{
		{"GET", "https://shop.example", 200, "https://shop.example"},
		{"GET", "https://other.example", 200, ""},
		{"OPTIONS", "https://shop.example", 204, "https://shop.example"},
		{"OPTIONS", "https://other.example", 200, ""},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(tt.method, "/items", nil)
		r.Header = http.Header{"Origin": {tt.origin}, "Access-Control-Request-Method": {"PUT"}}
		server.Config.Handler.ServeHTTP(w, r)
		if h := w.Header(); w.Code != tt.status || h.Get("Access-Control-Allow-Origin") != tt.allowed || h.Get("Vary") != "Origin" {
			t.Errorf("%s from %s: got %d %v, want %d and origin %q", tt.method, tt.origin, w.Code, h, tt.status, tt.allowed)
		}
	}
}
