package guard_test

import (
	"encoding/base64"
	"fmt"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/policy"
)

func TestUnusableLineLocksOutOnlyItsUser(t *testing.T) {
	const sesame = "{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw="
	secret := "kind: Secret\nmetadata: {name: users}\nstringData: {auth: \"\\uFEFFann:" + sesame + `\nbob:classified\ntorn\n:` + sesame + `\nbob:` + sesame + `"}`
	for _, more := range []string{prefix + "auth-realm: a", officeOnly} {
		p := newProxy().apply(t, annotated("nginx", prefix+"auth-type: basic", prefix+"auth-secret: users", more), secret)
		for login, want := range map[string]int{"ann:sesame": 200, "bob:sesame": 401, "bob:classified": 401, "torn:": 401, ":sesame": 401} {
			assert.Equal(t, want, p.get(insider, "/", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(login))).Code, login)
		}
		require.Len(t, p.problems, 1)
		assert.Equal(t, ingress.Warning, p.problems[0].Severity)
		assert.ErrorContains(t, p.problems[0], "line 2: the hash is malformed")
		assert.NotContains(t, p.problems[0].Error(), "classified")
	}
}

func TestSecretIsParsedOnce(t *testing.T) {
	parsed, password := 0, "=sesame"
	g := guard.New(&guard.Options{
		Secret:    func(_, _ string) map[string][]byte { return map[string][]byte{"ann": []byte(password)} },
		ParseHash: func(hash string) (func(string) bool, error) { parsed++; return parseHash(hash) },
	})
	enforce := func(realm int) any {
		enforcer, err := g.Enforce(&policy.Access{Basic: &policy.BasicAuth{Secret: policy.Secret{Namespace: "shop", Name: "users"}, Realm: fmt.Sprint(realm)}}, nil)
		require.NoError(t, err)
		return enforcer
	}
	first := enforce(0)
	for realm := range 20 {
		runtime.GC()
		enforce(realm)
	}
	assert.Equal(t, 1, parsed)

	password = "=other"
	enforce(0)
	assert.Equal(t, 2, parsed, "a Secret that has changed is parsed again")
	runtime.KeepAlive(first)

	runtime.GC()
	enforce(0)
	assert.Equal(t, 3, parsed, "a Secret that no enforcer uses is forgotten")
}

func TestPoliciesShareTheParsedCertificatesOfASecret(t *testing.T) {
	var bundle []byte
	for i := range 100 {
		bundle = append(bundle, issue(t, fmt.Sprint("ca", i), nil).pem()...)
	}
	g := guard.New(&guard.Options{ClientCertificates: true, Secret: func(_, _ string) map[string][]byte { return map[string][]byte{"ca.crt": bundle} }})
	var kept []any
	enforce := func() {
		enforcer, err := g.Enforce(&policy.ClientCertificate{CA: []policy.Secret{{Namespace: "shop", Name: "ca"}}, Depth: len(kept), Headers: true}, nil)
		require.NoError(t, err)
		kept = append(kept, enforcer)
	}
	assert.Less(t, testing.AllocsPerRun(10, enforce), 100.0, "parsing the 100 certificates again would allocate more")
}
