package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "renew testdata/demo.golden")

// What the demonstration says to every command.
func TestDemonstration(t *testing.T) {
	var all bytes.Buffer
	for _, command := range []string{
		"services", "services -service-namespace team-a -o json", "services -service-namespace team-b -o yaml",
		"who", "-data-plane envoy who",
		"explain github.com team-b", "explain github.com team-a", "explain GitHub.com. payments", "explain example.com team-a",
		"explain absent.example team-a",
		"explain 10.1.0.9 team-a", "explain 10.1.0.9 team-b", "explain github.com unknown",
		"diff testdata/open.yaml demo.yaml", "diff demo.yaml testdata/open.yaml", "diff demo.yaml demo.yaml",
	} {
		all.WriteString("$ visibility " + command + "\n")
		if err := run(strings.Fields(command), &all, &all); err != nil {
			t.Errorf("%s: %v", command, err)
		}
		all.WriteByte('\n')
	}
	golden := filepath.Join("testdata", "demo.golden")
	if *update {
		writeFile(t, golden, all.String())
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if all.String() != string(want) {
		t.Errorf("got\n%swant\n%s", &all, want)
	}
}

func TestManifests(t *testing.T) {
	const entry = "---\nkind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net], exportTo: [b]}\n"
	for _, tt := range []struct {
		name, manifest, args string
		want                 string // a part of what is printed
	}{
		{"no entries", "{kind: Namespace, metadata: {name: a}}", "services", "NAMESPACE"},
		{"no configuration", entry, "explain x.net c", "x.net from c: ServiceEntry a/x, by x.net (canonical; PUBLIC by default)"},
		{"a Sidecar", "kind: Sidecar\nmetadata: {name: s, namespace: c}\n" + entry, "explain x.net c", "Sidecar c/s is not taken into account"},
		{"sidecars", entry, "-data-plane envoy explain x.net c", "absent, so the query is forwarded upstream (export-to)"},
		{"ConfigMap", "kind: ConfigMap\nmetadata: {name: istio}\ndata:\n  mesh: |\n    serviceEntryVisibility: {defaultVisibility: NONE}\n" + entry,
			"explain x.net a", "hidden-none"},
		{"ConfigMap that says nothing about visibility", "kind: ConfigMap\ndata:\n  mesh: |\n    accessLogFile: /dev/stdout\n" + entry,
			"explain x.net c", "x.net from c: ServiceEntry a/x, by x.net (canonical; PUBLIC by default)"},
		{"default exportTo alone", "defaultServiceExportTo: ['.']\n---\nkind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net]}\n",
			"-data-plane envoy explain x.net c", "absent, so the query is forwarded upstream (export-to)"},
		{"a name that looks like any below a wildcard", "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [any.e.com, any0.e.com]}\n" +
			"---\nkind: ServiceEntry\nmetadata: {name: w, namespace: b}\nspec: {hosts: ['*.e.com']}\n",
			"who", "*.e.com     b/w  b/w\n"},
		{"what Envoy shows of visibility None", "serviceEntryVisibility: {defaultVisibility: NONE}\n---\nkind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net]}\n",
			"-data-plane envoy services", "ServiceEntry  x.net     -     Public\n"},
		{"exported to itself", "serviceEntryVisibility: {}\n---\nkind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net], exportTo: [.]}\n",
			"-data-plane envoy services", "ServiceEntry  x.net     -     Namespace\n"},
		{"exported to others", entry, "-data-plane envoy services", "ServiceEntry  x.net     -     b\n"},
		{"a Service of Knative", "apiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {name: s, namespace: a}\n" + entry,
			"explain s.a.svc.cluster.local c", "absent, so the query is forwarded upstream (absent)"},
		{"another ConfigMap", "kind: ConfigMap\ndata: {x: y}\n---\nkind: Pod\nspec: 1\n" + entry, "explain x.net c", "canonical"},
		{"list", "kind: List\nitems:\n- kind: Namespace\n  metadata: {name: b}\n- kind: Service\n  metadata: {name: s, namespace: b, annotations: {networking.istio.io/exportTo: '., c'}}\n  spec: {clusterIP: None}\n",
			"-data-plane envoy explain s.b.svc.cluster.local c", "Service b/s, by s.b.svc.cluster.local (export-to; PUBLIC as Services are)"},
		{"warning", "serviceEntryVisibility: {policies: [{}]}\n" + entry, "who", "warning: policies[0]: the policy has no visibility"},
		{"a date among labels", "kind: Namespace\nmetadata: {name: a, labels: {since: 2026-01-01, 1: x}}\n---\nserviceEntryVisibility: {policies: [{visibility: NONE, matchingRules: [" +
			"{namespaceSelector: {matchLabels: {since: 2026-01-01, 1: x}}}]}]}\n" + entry, "explain x.net a", "hidden-none"},
		{"ConfigMap with an empty text", "kind: ConfigMap\ndata: {mesh: ''}\n" + entry, "explain x.net a", "own-namespace"},
		{"exportTo that Istio refuses", "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net], exportTo: ['*', b, b]}\n", "who",
			"m.yaml:1:1: warning: Istio refuses ServiceEntry a/x: exportTo[2]: \"b\" is written twice: remove one\n" +
				"m.yaml:1:1: warning: Istio refuses ServiceEntry a/x: exportTo: \"*\" cannot be combined with other items: write it alone for everyone, or list only the others\n"},
		{"ConfigMap without its kind", "data: {mesh: 'serviceEntryVisibility: {defaultVisibility: NONE}'}\n" + entry, "explain x.net a", "hidden-none"},
		{"data of a ConfigMap", "mesh: 'serviceEntryVisibility: {defaultVisibility: NONE}'\n" + entry, "explain x.net a", "hidden-none"},
		{"name of a mesh", "mesh: prod\nserviceEntryVisibility: {defaultVisibility: NONE}\n" + entry, "explain x.net a", "hidden-none"},
		{"allocated address", entry + "status: {addresses: [{value: x}, {host: x.net, value: 240.240.0.7}]}\n",
			"explain 240.240.0.7 a", "240.240.0.7 from a: ServiceEntry a/x"},
		{"allocated address beside one in the spec", "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\n" +
			"spec: {hosts: [x.net], addresses: [10.0.0.1]}\nstatus: {addresses: [{host: x.net, value: 240.240.0.7}]}\n",
			"explain 240.240.0.7 a", "unknown traffic"},
		{"status that cannot be read", entry + "status: pending\n", "explain x.net a", "own-namespace"},
		{"an entry without a timestamp is the newest",
			"kind: ServiceEntry\nmetadata: {name: x, namespace: b, creationTimestamp: 2026-01-01T00:00:00Z}\nspec: {hosts: [x.net]}\n" + entry,
			"explain x.net c", "x.net from c: ServiceEntry b/x"},
		{"default namespace", "kind: ServiceEntry\nmetadata: {name: x}\nspec: {hosts: [x.net]}\n", "services", "default"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFile(t, "m.yaml", tt.manifest)
			var out bytes.Buffer
			if err := run(append([]string{"-f", "m.yaml", "-data-plane", "ambient"}, strings.Fields(tt.args)...), &out, &out); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(out.String(), tt.want) {
				t.Errorf("got\n%swant %s in it", &out, tt.want)
			}
		})
	}
}

func TestAFileWhoseAnswerIsInDoubtIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	const entry = "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net], exportTo: [%s]}\n"
	writeFile(t, "private.yaml", fmt.Sprintf(entry, "."))
	writeFile(t, "public.yaml", fmt.Sprintf(entry, "'*'"))
	writeFile(t, "default.yaml", "defaultServiceExportTo: [.]\n---\n"+fmt.Sprintf(entry, ""))
	writeFile(t, "empty.yaml", "# nothing yet\n")
	for args, want := range map[string]string{
		"-f private.yaml explain x.net b":           "private.yaml:1:1: ServiceEntry a/x is restricted by exportTo or its default, which only some proxies obey: pass -data-plane",
		"-f default.yaml services":                  "pass -data-plane",
		"diff public.yaml private.yaml":             "pass -data-plane",
		"-f empty.yaml who":                         "empty.yaml: the file has no objects",
		"-f public.yaml who":                        "<nil>",
		"-f private.yaml -data-plane envoy who":     "<nil>",
		"-f empty.yaml diff empty.yaml public.yaml": "<nil>",
	} {
		var out bytes.Buffer
		if got := fmt.Sprint(run(strings.Fields(args), &out, &out)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestNoteOnDiscoverySelectors(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "empty.yaml", "")
	for _, form := range []string{
		"%s", "{serviceEntryVisibility: {}, %s}", "meshConfig: {%s}", "istiod: {pilot: {meshConfig: {%s}}}",
		"{kind: IstioOperator, spec: {meshConfig: {%s}}}", "{kind: IstioOperator, spec: {values: {meshConfig: {%s}}}}",
		"{kind: ConfigMap, data: {mesh: '%s'}}", "data: {mesh: '%s'}", "mesh: '%s'",
	} {
		for setting, want := range map[string]bool{
			"discoverySelectors: [{matchLabels: {a: b}}]": true, "discovery_selectors: [{matchLabels: {a: b}}]": true,
			"discoverySelectors: []": false, "discoverySelectors: null": false, "ingressClass: discoverySelectors": false,
		} {
			text := fmt.Sprintf(form, setting)
			writeFile(t, "m.yaml", text)
			for _, args := range []string{"-f m.yaml who", "-f m.yaml services", "diff empty.yaml m.yaml", "-f m.yaml diff empty.yaml empty.yaml"} {
				var stdout, stderr bytes.Buffer
				err := run(strings.Fields(args), &stdout, &stderr)
				notedOnce := strings.Count(stderr.String(), "note: discoverySelectors") == 1
				if err != nil || notedOnce != want {
					t.Errorf("%s, with %s: %v, stderr %q", args, text, err, &stderr)
				}
			}
		}
	}
}

func TestNoteOnSkippedObjects(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "empty.yaml", "")
	for _, tt := range []struct{ manifest, want string }{
		{"{kind: IstioOperater, spec: {meshConfig: {serviceEntryVisibility: {}}}}", `m.yaml:1:1: note: "IstioOperater" is skipped`},
		{"{apiVersion: v1, kind: ConfgMap, data: {mesh: 'defaultServiceExportTo: [.]'}}", "may be shown as public"},
		{`{kind: ConfgMap, data: {mesh: "a: b\n---\ndefaultServiceExportTo: [.]"}}`, "may be shown as public"},
		{"{kind: MeshConfig, service_entry_visibility: {}}", "may be shown as public"},
		{"{apiVersion: v1, kind: Configmap, data: {mesh: 'serviceEntryVisibility: {}'}}", "as in ConfigMap"},
		{"{apiVersion: Networking.istio.io/v1, kind: ServiceEntry}", "as in networking.istio.io/ServiceEntry"},
		{"{apiVersion: networking.istio.io/v1, kind: VirtualService}", ""},
		{"{apiVersion: serving.knative.dev/v1, kind: Service}", ""},
		{"{kind: Pod, metadata: {labels: {mesh: prod, about: serviceEntryVisibility}}}", ""},
	} {
		writeFile(t, "m.yaml", tt.manifest)
		for _, args := range []string{"-f m.yaml services", "diff empty.yaml m.yaml"} {
			var stdout, stderr bytes.Buffer
			err := run(strings.Fields(args), &stdout, &stderr)
			isNeedless := tt.want == "" && stderr.Len() > 0
			if err != nil || isNeedless || !strings.Contains(stderr.String(), tt.want) {
				t.Errorf("%s, with %s: %v, stderr %q, want %q", args, tt.manifest, err, &stderr, tt.want)
			}
		}
	}
}

func TestDocumentsInAConfigMap(t *testing.T) {
	t.Chdir(t.TempDir())
	const (
		other  = "ingressClass: istio\n"
		hiding = "serviceEntryVisibility: {defaultVisibility: NAMESPACE}\n"
		entry  = "---\n{kind: ServiceEntry, metadata: {name: x, namespace: a}, spec: {hosts: [x.net]}}"
	)
	for _, tt := range []struct{ mesh, shown, message string }{
		{"", "Public", ""},
		{"---\n" + other + hiding + "---\n", "Namespace", ""},
		{other + "---\n" + hiding, "Public", "warning: data.mesh:3:1: this second document is ignored"},
		{other + "---\n---\n" + hiding, "Public", "warning: data.mesh:4:1: this second document is ignored"},
		{"---\n# a comment\n---\n" + hiding, "Namespace", "warning: data.mesh:4:1: these settings are applied here, but Istio stops"},
		{"  " + other + hiding, "", "indent this line like the first one"},
		{"{ingressClass: istio},\n" + hiding + "}", "", "this is not YAML"},
	} {
		for _, form := range []string{"{kind: ConfigMap, data: {mesh: %q}}\n", "data: {mesh: %q}\n", "mesh: %q\n"} {
			text := fmt.Sprintf(form, tt.mesh)
			writeFile(t, "m.yaml", text+entry)
			var stdout, stderr bytes.Buffer
			err := run([]string{"-f", "m.yaml", "services"}, &stdout, &stderr)
			if err != nil {
				fmt.Fprint(&stderr, err)
			}
			isNeedless := tt.message == "" && stderr.Len() > 0
			if isNeedless || !strings.Contains(stderr.String(), tt.message) || !strings.Contains(stdout.String(), tt.shown) {
				t.Errorf("%s: stdout %q, stderr %q, want %q and %q", text, &stdout, &stderr, tt.shown, tt.message)
			}
		}
	}
}

func TestFaults(t *testing.T) {
	for _, tt := range []struct{ name, manifest, want string }{
		{"YAML", "a: [", "m.yaml:1:1: this is not YAML: "},
		{"YAML, line", "a: b\nb: c: d\n", "m.yaml:2:1: this is not YAML: "},
		{"no object", "- a\n", "m.yaml:1:3: \"a\" is a string: write an object"},
		{"no kind", "apiVersion: v1\n", "m.yaml:1:1: the object has an apiVersion and no kind: write its kind"},
		{"no name", "---\nkind: Service\nspec: {clusterIP: None}\n", "m.yaml:2:1: the Service has no name: write metadata.name"},
		{"no hosts", "kind: ServiceEntry\nmetadata: {name: x}\nspec: {host: x.net}\n", "m.yaml:1:1: the ServiceEntry has no hosts: write spec.hosts"},
		{"field", "serviceEntryVisibility:\n  defaultVisiblity: NONE\n", "m.yaml:1:1: visibility: serviceEntryVisibility.defaultVisiblity: the field is unknown: write defaultVisibility"},
		{"two faults", "---\nserviceEntryVisibility: {a: 1, b: 1}\n", "m.yaml:2:1: visibility: serviceEntryVisibility.a: the field is unknown: write defaultVisibility, applyToSidecars or policies\nm.yaml:2:1: visibility: serviceEntryVisibility.b"},
		{"label that is no text", "---\n---\nspec: {meshConfig: {serviceEntryVisibility: {policies: [{matchingRules: [{namespaceSelector: {matchLabels: {a: true}}}]}]}}}\n",
			`m.yaml:3:1: visibility: spec.meshConfig.serviceEntryVisibility.policies[0].matchingRules[0].namespaceSelector.matchLabels["a"]: write text in quotes, not true`},
		{"selector", "serviceEntryVisibility: {policies: [{matchingRules: [{namespaceSelector: {matchLabels: {a b: c}}}]}]}\n", "m.yaml:1:1: visibility: policies[0]"},
		{"two configurations", "serviceEntryVisibility: {}\n---\nserviceEntryVisibility: {}\n", "m.yaml:3:1: there is a configuration already, in line 1: keep one"},
		{"ConfigMap", "kind: ConfigMap\ndata:\n  mesh: 'a: ['\n", "m.yaml:3:9: data.mesh:1:1: this is not YAML"},
		{"ConfigMap, line", "kind: ConfigMap\ndata:\n  mesh: |\n    a: b\n    a: c\n", "m.yaml:3:9: data.mesh:2:1: duplicate key \"a\""},
		{"ConfigMap with an object", "kind: ConfigMap\ndata:\n  mesh: {a: b}\n", "m.yaml:3:9: this is an object: write a string"},
		{"host", "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: ['*']}\n", "m.yaml:1:1: visibility: entries[0].hosts[0]: "},
		{"address", "kind: ServiceEntry\nmetadata: {name: x, namespace: a}\nspec: {hosts: [x.net], addresses: [x]}\n", `m.yaml:1:1: spec.addresses: visibility: invalid address "x"`},
		{"time", "kind: Service\nmetadata: {name: x, creationTimestamp: now}\n", `m.yaml:1:1: metadata.creationTimestamp: "now" is not a timestamp: write one like 2026-03-01T00:00:00Z`},
		{"type", "kind: Namespace\nmetadata: 1\n", "m.yaml:2:11: \"1\" is a number: write an object"},
		{"types", "kind: ServiceEntry\nmetadata: {name: x, labels: [a]}\nspec: {hosts: x.net}\n", "m.yaml:2:29: this is a list: write an object"},
		{"type of hosts", "kind: ServiceEntry\nmetadata: {name: x}\nspec: {hosts: x.net}\n", `m.yaml:3:15: "x.net" is a string: write a list`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFile(t, "m.yaml", tt.manifest)
			var out bytes.Buffer
			err := run([]string{"-f", "m.yaml", "who"}, &out, &out)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v, want %s in it", err, tt.want)
			}
		})
	}
	if err := run([]string{"-f", "no-such.yaml", "who"}, new(bytes.Buffer), new(bytes.Buffer)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no such file: %v", err)
	}
}

func TestCommandLines(t *testing.T) {
	for _, tt := range []struct{ args, stderr string }{
		{"", "missing command: write services, who, explain or diff\nusage: visibility"},
		{"Who", "unknown command \"Who\": write services, who, explain or diff\nusage: visibility"},
		{"who am i", "who takes nothing more\nusage: visibility"},
		{"explain github.com", "explain takes HOST|ADDRESS and NAMESPACE\nusage: visibility"},
		{"diff a b c", "diff takes OLD and NEW\nusage: visibility"},
		{"-data-plane sidecar who", `invalid value "sidecar" for flag -data-plane: write ambient, envoy or gateway`},
		{"services -o xml", `invalid value "xml" for flag -o: write table, json or yaml`},
		{"services extra", "services takes only flags, not \"extra\"\nusage: visibility"},
	} {
		var stdout, stderr bytes.Buffer
		if err := run(strings.Fields(tt.args), &stdout, &stderr); !errors.Is(err, errUsage) {
			t.Errorf("%s: %v, want a fault of usage", tt.args, err)
		}
		if !strings.HasPrefix(stderr.String(), tt.stderr) || stdout.Len() > 0 {
			t.Errorf("%s: stdout %q, stderr %q, want %q", tt.args, &stdout, &stderr, tt.stderr)
		}
	}
}

func TestDiffLendsOnlyTheConfigurationOfTheUser(t *testing.T) {
	t.Chdir(t.TempDir())
	const config = "serviceEntryVisibility: {defaultVisibility: NAMESPACE}\n"
	const objects = "{kind: ServiceEntry, metadata: {name: db, namespace: a}, spec: {hosts: [db.example]}}\n"
	writeFile(t, "config.yaml", config)
	writeFile(t, "objects.yaml", objects)
	writeFile(t, "both.yaml", config+"---\n"+objects)
	writeFile(t, "empty.yaml", "")
	for args, want := range map[string]string{
		"diff both.yaml objects.yaml":                 "db.example: none -> ServiceEntry a/db for every namespace but a\n",
		"-f config.yaml diff both.yaml objects.yaml":  "nothing changes\n",
		"-f objects.yaml diff config.yaml empty.yaml": "db.example: none -> ServiceEntry a/db for every namespace but a\n",
	} {
		var stdout, stderr bytes.Buffer
		if err := run(strings.Fields(args), &stdout, &stderr); err != nil || stdout.String() != want {
			t.Errorf("%s: %v, stdout %q, want %q", args, err, &stdout, want)
		}
	}
}

// What diff takes from the other file is not told to be in this one.
func TestDiffPlaces(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "main.yaml", "kind: ServiceEntry\nmetadata: {name: x}\nspec: {hosts: ['*']}\n")
	writeFile(t, "old.yaml", "serviceEntryVisibility: {}\n")
	var out bytes.Buffer
	err := run([]string{"-f", "main.yaml", "diff", "old.yaml", "old.yaml"}, &out, &out)
	if err == nil || !strings.HasPrefix(err.Error(), "main.yaml:1:1: visibility: entries[0].hosts[0]: ") {
		t.Errorf("%v, want a fault in main.yaml", err)
	}
}

func writeFile(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o666); err != nil {
		t.Fatal(err)
	}
}
