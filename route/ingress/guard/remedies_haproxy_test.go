package guard_test

import "testing"

func TestFollowingARemedyGivesEachHAProxyItsOwnGuard(t *testing.T) {
	const tech, community = "haproxy.org/", "haproxy-ingress.github.io/"
	onService := annotated("haproxy") + "\n---\nkind: Service\nspec: {ports: [{port: 80}]}\n" +
		"metadata: {name: web, annotations: {" + tech + "allowlist-source-range: " + office + "}}"
	all := map[string]remedy{
		"on a Service": {
			objects: []string{onService},
			advice:  "did you mean " + tech + "allow-list on the Ingress?",
			old:     onService, new: annotated("haproxy", tech+"allow-list: "+office), check: answers(200, 403),
		},
		"in the ConfigMap": {
			objects: []string{annotated("haproxy"), configMap("haproxy-kubernetes-ingress", "allowlist-source-range: "+office)},
			advice:  "did you mean allow-list?",
			old:     "allowlist-source-range", new: "allow-list", check: answers(200, 403),
		},
		"a login without its type": {
			objects: []string{annotated("haproxy", tech+"auth-secret: users"), "kind: Secret\nmetadata: {name: users}\nstringData: {ann: '{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw='}"},
			advice:  "add " + tech + "auth-type: basic-auth",
			old:     "secret: users", new: "secret: users, " + tech + "auth-type: basic-auth", check: answers(401, 401),
		},
	}
	allows, denies := answers(200, 403), answers(403, 200)
	for _, c := range []struct {
		class, prefix, wrong, right string
		check                       func(*testing.T, *proxy)
	}{
		{"haproxy", tech, "allowlist-source-range", "allow-list", allows},
		{"haproxy", tech, "whitelist-source-range", "allow-list", allows},
		{"haproxy", tech, "whitelist-source-ranges", "allow-list", allows},
		{"haproxy", tech, "denylist-source-range", "deny-list", denies},
		{"haproxy-ingress", community, "allow-list", "allowlist-source-range", allows},
		{"haproxy-ingress", community, "allowlist", "allowlist-source-range", allows},
		{"haproxy-ingress", community, "whitelist", "allowlist-source-range", allows},
		{"haproxy-ingress", community, "deny-list", "denylist-source-range", denies},
		{"haproxy-ingress", community, "blacklist", "denylist-source-range", denies},
	} {
		all[c.prefix+c.wrong] = remedy{
			objects: []string{annotated(c.class, c.prefix+c.wrong+": "+office)},
			advice:  "did you mean " + c.prefix + c.right + "?",
			old:     c.wrong, new: c.right, check: c.check,
		}
	}
	follow(t, all)
}
