//go:build linux

package main

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file describes the traffic.

const host = "shop.example"

// A workload is one kind of request.
type workload struct {
	name         string
	scheme, path string // below /tls, the backend is reached over TLS too
	connections  int
	rate         float64 // a guess at the requests per second, for the warm-up
	args         string  // for h2load
}

var allWorkloads = []workload{
	{"http1", "http", "/api/2k", 32, 10_000, "--h1"},
	{"tls-http1", "https", "/api/2k", 32, 10_000, "--h1"},
	{"tls-http2", "https", "/api/2k", 8, 10_000, "-m8"},
	{"tls-backend", "https", "/tls/2k", 32, 10_000, "--h1"},
	{"tls-http2-100k", "https", "/api/100k", 8, 2000, "-m4"},
	{"upload-100k", "https", "/api/post", 16, 2000, "--h1 -d v2/100k"},
	{"download-4m", "http", "/api/4m", 8, 300, "--h1"},
}

var responseSizes = map[string]int{"2k": 2000, "post": 2000, "100k": 100_000, "4m": 4_000_000}

// headers are about those of a browser.
var headers = []string{
	":authority: " + host,
	"accept: text/html,application/xhtml+xml,*/*;q=0.8",
	"accept-language: en-GB,en;q=0.9",
	"accept-encoding: gzip, br",
	"referer: https://shop.example/cart",
	"sec-fetch-mode: navigate",
	"sec-fetch-site: same-origin",
	"sec-fetch-dest: document",
	"cookie: session=" + strings.Repeat("a", 400),
}

// writeFiles writes the bodies, and one certificate for all servers.
func writeFiles(dir string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: host},
		NotAfter:    time.Now().AddDate(0, 0, 7),
		DNSNames:    []string{host, "secure.default.svc.cluster.local"},
		IPAddresses: []net.IP{{127, 0, 0, 1}},
	}
	cert, certErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	files := map[string][]byte{
		"cert.pem": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}),
		"key.pem":  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	}
	files["both.pem"] = slices.Concat(files["cert.pem"], files["key.pem"])
	for name, size := range responseSizes {
		files["v2/"+name] = bytes.Repeat([]byte("x"), size)
	}
	err = errors.Join(certErr, keyErr, os.Mkdir(filepath.Join(dir, "v2"), 0o777))
	for name, data := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), data, 0o666))
	}
	return err
}
