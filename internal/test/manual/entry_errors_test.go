package manual_test

// Mistakes in a file of entries are described in the file's terms.

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// everyPolicy has each kind of policy with each of its keys.
var everyPolicy = []string{
	`access: {allow: [10.0.0.0/8], deny: [10.0.0.1], address_header: X-Real-IP, status: 404, any: true, withhold: [Cookie]}`,
	`access: {basic: {users: staff, realm: Admin, user_header: X-User, lenient: true}}`,
	`access: {basic: {secret: {namespace: shop, name: users}, key: auth}}`,
	`access: {external: {url: "http://sso/", method: GET, forward: true, request_headers: [Cookie], response_headers: [X-User], sign_in: /login,
		return_to: /home, set_headers: {X-Team: blue}, cookies_on_success: true, cache_seconds: {"200": 60}, cache_key: $http_cookie}}`,
	`client_certificate: {ca: [{namespace: shop, name: ca}], optional: true, depth: 2, any_ca: true, subject: CN=ann, error_page: "https://help/",
		headers: true, pass_on: true}`,
	`header_block: {header: Referer, values: [spam], patterns: [ads]}`,
	`rate_limit: {requests: 10, seconds: 1, burst: 20, scope: a, per_route: true, shared: true, exempt: [10.0.0.0/8], status: 503}`,
	`connection_limit: {max: 5, scope: a, per_route: true, shared: true, exempt: [10.0.0.0/8], status: 503}`,
	`opaque: {name: waf, value: "on", limit: true}, origin: a, handled: true`,
}

// inGoTerms matches what only a programmer could make sense of.
var inGoTerms = regexp.MustCompile(`Go struct|unmarshal|json:|netip|\b(ingress|policy|route)\.[A-Za-z]+\b[^:]|\b[A-Z]\w+(\.[A-Z]|\[\d)`)

// complaint returns the error that an entry causes, when it is read or when it is compiled.
func complaint(t *testing.T, entry map[string]any) error {
	data, err := yaml.Marshal(entry)
	require.NoError(t, err)
	var e ingress.Entry
	if err := yaml.Unmarshal(data, &e); err != nil {
		return err
	}
	_, problems := site.New([]ingress.Entry{e}, nil)
	for _, p := range problems {
		if p.Severity == ingress.Error {
			err = errors.Join(err, p)
		}
	}
	return err
}

// eachKey calls visit for each key below value, with the object that has it and the key before it.
func eachKey(value any, parent string, visit func(object map[string]any, key, parent string)) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			eachKey(item, parent, visit)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			visit(value, key, parent)
			eachKey(value[key], key, visit)
		}
	}
}

func TestMistakesInEveryKey(t *testing.T) {
	examples := manualEntries(t)
	for _, policy := range everyPolicy {
		examples = append(examples, "upstream: web:80\npolicies: [{"+strings.ReplaceAll(policy, "\t", " ")+"}]")
	}
	hasFreeKeys := map[string]bool{"request_headers": true, "set_headers": true}
	for _, example := range examples {
		var entry map[string]any
		require.NoError(t, yaml.Unmarshal([]byte(example), &entry))
		require.NoError(t, complaint(t, entry), example)

		eachKey(entry, "", func(object map[string]any, key, parent string) {
			value := object[key]
			defer func() { object[key] = value }()
			check := func(mistake string, err error, name string) {
				where := fmt.Sprintf("%s is %s in %s", key, mistake, example)
				if assert.Error(t, err, where) {
					assert.NotRegexp(t, inGoTerms, err.Error(), where)
					assert.Contains(t, err.Error(), name, where)
				}
			}

			delete(object, key)
			switch err := complaint(t, entry); {
			case err == nil: // it is optional
			case len(object) == 0, parent == "policies": // nothing is left to tell which of several keys was meant
				check("missing", err, parent)
			default:
				check("missing", err, key)
			}

			object[key+"x"] = value
			if !hasFreeKeys[parent] {
				check("misspelt", complaint(t, entry), key+"x")
			}
			delete(object, key+"x")

			object[key] = []any{[]any{"x"}}
			check("a list of lists", complaint(t, entry), key)
		})
	}
}
