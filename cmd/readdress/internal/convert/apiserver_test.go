package convert

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// gatewayAPI is the module whose standard CRDs the output has to satisfy.
const gatewayAPI = "sigs.k8s.io/gateway-api@v1.7.1"

var collections = map[string]string{
	"HTTPRoute":      "/apis/gateway.networking.k8s.io/v1/namespaces/%s/httproutes",
	"Gateway":        "/apis/gateway.networking.k8s.io/v1/namespaces/%s/gateways",
	"ReferenceGrant": "/apis/gateway.networking.k8s.io/v1beta1/namespaces/%s/referencegrants",
	"Ingress":        "/apis/networking.k8s.io/v1/namespaces/%s/ingresses",
}

// TestLiveAPIServerAcceptsOutput sends converted manifests to a real kube-apiserver.
func TestLiveAPIServerAcceptsOutput(t *testing.T) {
	s := startAPIServer(t)
	s.installCRDs()

	cluster, err := os.ReadFile("../../testdata/manifests/cluster.yaml")
	require.NoError(t, err)
	documents := converted(t, string(cluster), "httproute", &withGateway, false)
	for _, document := range documents {
		require.NoError(t, s.create(document, ""), document)
	}
	invalid := strings.ReplaceAll(documents[len(documents)-1], "name: edge", "name: on")
	require.ErrorContains(t, s.create(invalid, ""), "must be of type string", "the server has to validate")

	// The others share names, so they are validated without being stored.
	sources := []string{manyHosts(70, 1), manyHosts(1, 40)}
	for name := range vocabularies {
		for seed := range uint64(20) {
			sources = append(sources, randomManifests(t, name, seed))
		}
	}
	documents = nil
	for i, source := range sources {
		documents = append(documents, converted(t, source, "httproute", &Options{Gateway: Ref{"infra", "dry"}, Class: "example"}, i%2 == 1)...)
		documents = append(documents, converted(t, source, "annotations", nil, false)...)
	}
	documents = distinct(documents)
	for _, document := range documents {
		assert.NoError(t, s.create(document, "&dryRun=All"), document)
	}
	t.Logf("validated %d objects", len(documents))
}

// converted returns the YAML documents that source converts to.
func converted(t *testing.T, source, form string, opts *Options, compat bool) []string {
	c := mustLoad(t, source, &engine.Options{Compat: compat})
	entries, _ := (&conversion{sites: c.Sites}).entries()
	out, _, err := Write(form, entries, c.Set, opts)
	require.NoError(t, err)
	if len(out) == 0 {
		return nil
	}
	return strings.Split(string(out), "\n---\n")
}

// An apiServer is a kube-apiserver and its etcd, on loopback.
type apiServer struct {
	t               *testing.T
	dir, url, token string
	client          *http.Client
	exited          chan string // the log of a program that has ended
}

func startAPIServer(t *testing.T) *apiServer {
	const packages = "kubernetes-server etcd"
	etcd, server := live.FindConda(t, "etcd", packages), live.FindConda(t, "kube-apiserver", packages)
	store, peer := "http://"+live.ReserveAddr(t), "http://"+live.ReserveAddr(t)
	addr := live.ReserveAddr(t)
	_, port, _ := net.SplitHostPort(addr)
	s := &apiServer{t: t, dir: t.TempDir(), url: "https://" + addr, token: rand.Text(), exited: make(chan string, 2)}
	// The server signs its own certificate as it starts.
	s.client = &http.Client{Timeout: 2 * time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

	key, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "key"), pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "tokens"), []byte(s.token+",test,test,system:masters\n"), 0o600))

	s.start(etcd, "--unsafe-no-fsync", "--listen-client-urls="+store, "--advertise-client-urls="+store,
		"--listen-peer-urls="+peer, "--initial-advertise-peer-urls="+peer, "--initial-cluster=default="+peer)
	s.await(store + "/health")
	s.start(server, "--etcd-servers="+store, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--secure-port="+port,
		"--endpoint-reconciler-type=none", "--service-cluster-ip-range=192.0.2.0/24", "--cert-dir=.", "--token-auth-file=tokens",
		"--service-account-key-file=key", "--service-account-signing-key-file=key", "--service-account-issuer=test",
		"--disable-admission-plugins=NamespaceLifecycle") // so that namespaces need not exist
	s.await(s.url + "/readyz")
	return s
}

// start runs a program until the test ends.
func (s *apiServer) start(program string, args ...string) {
	cmd, done := exec.CommandContext(s.t.Context(), program, args...), make(chan struct{})
	cmd.Dir = s.dir
	go func() {
		defer close(done)
		log, err := cmd.CombinedOutput()
		s.exited <- fmt.Sprintf("%s: %v\n%s", program, err, log)
	}()
	s.t.Cleanup(func() { <-done })
}

// await waits until a GET of url succeeds.
func (s *apiServer) await(url string) {
	for deadline := time.After(5 * time.Minute); ; {
		err := s.send("GET", url, "")
		if err == nil {
			return
		}
		select {
		case log := <-s.exited:
			s.t.Fatal(log)
		case <-deadline:
			s.t.Fatalf("%s: %v", url, err)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func (s *apiServer) send(method, url, body string) error {
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	require.NoError(s.t, err)
	request.Header = http.Header{"Authorization": {"Bearer " + s.token}, "Content-Type": {"application/yaml"}}
	response, err := s.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= 300 {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	return err
}

// create sends a document as it is, so that the server parses the YAML.
func (s *apiServer) create(document, query string) error {
	objects, err := manifests.Parse("output", []byte(document))
	require.NoError(s.t, err)
	ref := objects[0].Ref
	return s.send("POST", s.url+fmt.Sprintf(collections[ref.Kind], ref.Namespace)+"?fieldValidation=Strict"+query, document)
}

func (s *apiServer) installCRDs() {
	download := exec.CommandContext(s.t.Context(), "go", "mod", "download", "-json", gatewayAPI)
	download.Dir = s.dir // outside of this module
	out, err := download.Output()
	require.NoError(s.t, err, "%s", out)
	var module struct{ Dir string }
	require.NoError(s.t, json.Unmarshal(out, &module))
	for _, kind := range []string{"HTTPRoute", "Gateway", "ReferenceGrant"} {
		crd, err := os.ReadFile(filepath.Join(module.Dir, "config/crd/standard", apiGroup+"_"+strings.ToLower(kind)+"s.yaml"))
		require.NoError(s.t, err)
		require.NoError(s.t, s.send("POST", s.url+"/apis/apiextensions.k8s.io/v1/customresourcedefinitions", string(crd)))
		s.await(s.url + fmt.Sprintf(collections[kind], "default"))
	}
}
