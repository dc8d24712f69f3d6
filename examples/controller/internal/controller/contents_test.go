package controller

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestSecretsAreFetchedOnDemand(t *testing.T) {
	r := newRig(t, Config{})
	first, members := newCertificate(t, "a.example")
	var fetched []string
	var failure error
	r.store.contents.fetch = func(k key) (*object, error) {
		fetched = append(fetched, k.name)
		return r.object(secrets, k.name, members), failure
	}
	announce := func(name, version string) {
		o := newStub(secrets, &metav1.PartialObjectMetadata{Namespace: "shop", Name: name, ResourceVersion: version})
		r.set(o.key, o)
	}
	announce("unrelated", "1")
	announce("cert", "2")
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", `tls: [{secretName: cert}, {secretName: cert}, {secretName: absent}]`))
	r.put(ingresses, "b", ingressSpec("nginx", "b.example", ``))
	assert.Equal(t, []string{"cert"}, fetched)

	second, members := newCertificate(t, "a.example")
	failure = errors.New("unreachable")
	announce("cert", "3")
	assert.Equal(t, first.Certificate, r.certificateOf("a.example"))
	assert.Len(t, fetched, 2, "one failure is enough for a build")
	b := r.ingressBuild.Load()
	require.ErrorIs(t, b.incomplete, failure)

	failure, b.retry = nil, b.retry.Add(-time.Hour)
	r.rebuild()
	assert.Equal(t, second.Certificate, r.certificateOf("a.example"))
	r.delete(ingresses, "a")
	assert.Empty(t, r.store.contents.fetched)
}
