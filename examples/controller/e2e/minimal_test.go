package e2e

// These tests run the controller with few arguments, and so without -drop-in.

import (
	"bytes"
	"io"
	"net/http"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// startMinimal starts a replica with few arguments, and then args. Like a pod with a
// read-only root and no volume, it has no writable temporary folder.
func startMinimal(t *testing.T, args ...string) *replica {
	t.Helper()
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	d := deployment(t)
	d.Spec.Template.Spec.Containers[0].Args = []string{
		"-namespace=readdress", "-service=readdress", "-ingress-class=readdress=nginx", "-configmap=nginx=readdress", "-shutdown-delay=15s",
	}
	r := launchAs(t, kubeconfig, d, args...)
	r.await("200", admin+"/readyz")
	return r
}

func TestMinimalUpload(t *testing.T) {
	const size = 3 << 20
	ns := newNamespace(t)
	ns.service("web", newBackend(t, "web", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n, _ := io.Copy(io.Discard, r.Body)
		w.Header().Set("Received", strconv.FormatInt(n, 10))
	})))
	ns.ingress("plain", spec{})
	ns.ingress("buffered", spec{annotations: values{"proxy-request-buffering": "on"}})
	r := startMinimal(t)
	for _, url := range []string{"http://plain.test/", "http://buffered.test/"} {
		resp, err := (&http.Client{Transport: r.transport}).Post(url, "", bytes.NewReader(make([]byte, size)))
		require.NoError(t, err)
		resp.Body.Close()
		assert.Equal(t, http.StatusOK, resp.StatusCode, url)
		assert.Equal(t, strconv.Itoa(size), resp.Header.Get("Received"), url)
	}
	r.awaitLog("streamed instead of buffered")
	assert.Regexp(t, "streamed instead of buffered.*/buffered.*no writable temporary directory", r.Log())
}

func TestMinimalSnippet(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{annotations: values{"configuration-snippet": `more_set_headers "X-Frame-Options: DENY";`}})
	r := startMinimal(t)
	assert.Equal(t, "DENY", r.expect("200 web /", "http://shop.test/").Header.Get("X-Frame-Options"))

	configure(t, values{"allow-snippet-annotations": "false"})
	r.await("404", "http://shop.test/")
	configure(t, values{"allow-snippet-annotations": "true"})
	r.await("200 web /", "http://shop.test/")
}

func TestMinimalHostOutsideTLS(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.certificate("shop", "shop", "shop.test")
	ns.apply(`
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec:
  ingressClassName: readdress
  tls: [{hosts: [shop.test], secretName: shop}]
  rules:
  - host: shop.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}]}
  - host: other.test
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}]}
`)
	r := startMinimal(t)
	r.expect("308 https://shop.test/", "http://shop.test/")
	r.awaitCertificate("none", "https://other.test/")
	r.expect("200 web /", "http://other.test/")

	ns.certificate("shop", "both", "shop.test", "other.test")
	r.await("308 https://other.test/", "http://other.test/")
	r.awaitCertificate("both", "https://other.test/")
	r.Stop()

	ns.certificate("shop", "shop", "shop.test")
	ns.certificate("default", "default")
	r = startMinimal(t, "-default-certificate", ns.name+"/default")
	r.expect("308 https://other.test/", "http://other.test/")
	r.awaitCertificate("default", "https://other.test/")
}
