package rewriteyaml_test

// Types of the caller that read themselves.

import (
	"errors"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/visibility"
)

// A service is a name, or an object with a default.
type service struct {
	Name     string
	Retries  int
	When     route.Conditions
	Children []service
}

func (s *service) UnmarshalYAML(unmarshal func(any) error) error {
	type plain service
	s.Retries = 2
	err := unmarshal((*plain)(s))
	if err != nil && unmarshal(&s.Name) != nil {
		return err
	}
	return nil
}

// A store is told apart by its keys, which needs a function that refuses unknown ones.
type store struct {
	Disk   struct{ Folder string }
	Bucket struct{ URL string }
}

func (s *store) UnmarshalYAML(unmarshal func(any) error) error {
	if unmarshal(&s.Disk) == nil {
		return nil
	}
	return unmarshal(&s.Bucket)
}

// A registry works only with the caller's defaults.
type registry struct{ weights map[string]int }

func (r *registry) UnmarshalYAML(unmarshal func(any) error) error {
	r.weights["default"] = 1
	var item struct{ Name string }
	err := unmarshal(&item)
	r.weights[item.Name]++
	return err
}

// A delegate decodes into what the caller has put there.
type delegate struct{ target any }

func (d *delegate) UnmarshalYAML(unmarshal func(any) error) error { return unmarshal(d.target) }

// A picker reads the kind first, and then decodes into what the caller has registered for that.
type picker struct{ kinds map[any]any }

func (p *picker) UnmarshalYAML(unmarshal func(any) error) error {
	var keys map[string]any
	err := unmarshal(&keys)
	if err != nil {
		return err
	}
	target := p.kinds[keys["kind"]]
	if target == nil {
		return errors.New("the kind is not registered")
	}
	return unmarshal(target)
}

// An ownedMesh shares its keys with a visibility.Config, so neither call may refuse unknown ones.
type ownedMesh struct {
	config visibility.Config
	own    struct{ Owner string }
}

func (m *ownedMesh) UnmarshalYAML(unmarshal func(any) error) error {
	return errors.Join(m.config.UnmarshalYAML(unmarshal), unmarshal(&m.own))
}

// An opaque value keeps its node.
type opaque struct{ node *yaml.Node }

func (o *opaque) UnmarshalYAML(n *yaml.Node) error {
	o.node = n
	return nil
}

// A secret is read from a reader that can end early.
type secret struct{}

func (*secret) UnmarshalText(text []byte) error {
	if len(text) == 0 {
		return io.EOF
	}
	if string(text) == "lost" {
		return errLost
	}
	return nil
}

var errLost = errors.New("the secret is lost")

type callersTypes struct {
	Services []service
	Store    store
	Registry registry
	Delegate delegate
	Picker   picker
	Opaque   opaque
	Node     yaml.Node
	Secrets  []secret
	Options  rewrite.Options
	Rule     struct{ rewrite.Rule }
	Mesh     struct{ visibility.Config }
	Entry    struct{ ingress.Entry }
	Plugin   struct {
		Name  string
		Other opaque `yaml:",inline"`
	}
}

func newCallersTypes() *callersTypes {
	kinds := map[any]any{"a": new(struct{ Kind, Host string })}
	return &callersTypes{Registry: registry{map[string]int{}}, Delegate: delegate{new(route.Pattern)}, Picker: picker{kinds}}
}

func TestMethodsGiveTheResultOfYAML(t *testing.T) {
	for _, text := range []string{
		"services: [a, {name: b, when: {methods: [GET]}, children: [c, {retries: 5}]}]",
		"---\n---\nstore: {url: 'https://a.example'}\nservices: [a]",
		"registry: {name: a}\ndelegate: {host: a}",
		"opaque: &a {Weight: 0.5, list: [~, !x y]}\nnode: *a",
		"secrets: [a]",
		"picker: {<<: {kind: a}, host: b}\nrule: {action: DropQuery()}\nmesh: {rootNamespace: a}\nentry: {path: /a}",
		"rule: {action: DropQuery()}\nmesh: {rootNamespace: , defaultServiceExportTo: ['.']}",
	} {
		got, want := newCallersTypes(), newCallersTypes()
		require.NoError(t, decodeStrictly(text, want), text)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte(text), got), text)
		assert.Equal(t, want, got, text)
	}
}

func TestAnInlineMethodTakesTheOtherKeys(t *testing.T) {
	got := newCallersTypes()
	require.NoError(t, rewriteyaml.Unmarshal([]byte("plugin: {name: a, Name: b}"), got))
	assert.Equal(t, "a", got.Plugin.Name)
	assert.Equal(t, "Name", got.Plugin.Other.node.Content[2].Value)
}

func TestKeysBesideAMethodMayHaveAnyLetterCase(t *testing.T) {
	for _, text := range []string{"store: {url: a}", "delegate: {host: a}", "picker: {kind: a}", "picker: {kind: a}\nplugin: {other: b}"} {
		got := newCallersTypes()
		require.NoError(t, rewriteyaml.Unmarshal([]byte(text+"\nOptions: {maxLength: 1}"), got), text)
		assert.Equal(t, 1, got.Options.MaxLength, text)
	}
}

func TestAnInlineMapLetsAMethodReadOnlySomeKeys(t *testing.T) {
	var some struct {
		Host   string
		Others map[string]any `yaml:",inline"`
	}
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{kind: a, host: b, port: 1}"), &picker{map[any]any{"a": &some}}))
	assert.Equal(t, "b", some.Host)
}

func TestAMethodMayShareItsKeysWithAMesh(t *testing.T) {
	var got ownedMesh
	require.NoError(t, rewriteyaml.Unmarshal([]byte("owner: a\nserviceEntryVisibility: {defaultVisibility: NAMESPACE}"), &got))
	assert.Equal(t, "a", got.own.Owner)
	assert.Equal(t, visibility.Namespace, got.config.DefaultVisibility)
}

func TestKeysMayBeSharedWithAMeshBesideAMethodThatStops(t *testing.T) {
	got := struct {
		Mesh   ownedMesh
		Picker picker
	}{Picker: newCallersTypes().Picker}
	require.NoError(t, rewriteyaml.Unmarshal([]byte("mesh: {owner: a, defaultServiceExportTo: [.]}\npicker: {kind: a}"), &got))
	assert.Equal(t, "a", got.Mesh.own.Owner)
	assert.Equal(t, []string{"."}, got.Mesh.config.DefaultExportTo)

	unshared := "mesh: {rootNamespace: a}\nrule: {action: {trimPathPrefix: /a}}\nentry: {path: /a}\npicker: {kind: a, hots: b}"
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte(unshared), newCallersTypes()), "field hots not found")
}

func TestSlipsInsideAMethodAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"services: [when: {metods: [GET]}]":            `line 2: the key "metods" is unknown: did you mean methods?`,
		"services: [children: [when: {Methods: [a]}]]": `line 2: the key "Methods" is unknown: did you mean methods?`,
		"services: [when: {methods: [~]}]":             `line 2: an item of "methods" is ~`,
		"services: [when: ]":                           `line 2: "when" has no value`,
		"services: [retries: 0.5]":                     `line 2: "retries" is 0.5`,
		"services: [retries: many]":                    `line 2: "retries" has the text "many"`,
		"store: {folder: [a]}":                         `line 2: the key "folder" is unknown`,
		"store: {folder: a, url: b}":                   `line 2: the key "folder" is unknown`,
		"registry: {nmae: a}":                          "line 2: field nmae not found",
		"delegate: {hots: a}":                          "line 2: field hots not found",
		"entry: {sendprefix: true}":                    "did you mean send_prefix?",
		"opaque: [{a: 1, a: 2}]":                       `line 2: the key "a" repeats`,
		"node: [{a: 1, a: 2}]":                         `line 2: the key "a" repeats`,
		"rule: {action: DropQuery(), owner: a}":        "line 2: owner",
		"mesh: {defaultServiceExportTo: }":             `line 2: "defaultServiceExportTo" has no value`,
		"picker: {kind: a, hots: b}":                   "line 2: field hots not found",
		"picker: {kind: b}\noptions: {maxLength: 1}":   "line 2: the kind is not registered",
	} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("\n"+text), newCallersTypes()), want, text)
	}
}

// A login has its method for a library whose nodes are of another type.
type login struct {
	Realm    string
	Required bool
}

type foreignNode struct{ text []byte }

func (l *login) UnmarshalYAML(n *foreignNode) error {
	l.Required = true
	return yaml.Unmarshal(n.text, l)
}

// A realm is a login that can also be written as text.
type realm struct{ login }

func (r *realm) UnmarshalText(text []byte) error {
	r.Realm = string(text)
	return nil
}

// A wrappedLogin follows the remedy for a type of somebody else.
type wrappedLogin struct{ login }

func (w *wrappedLogin) UnmarshalYAML(n *yaml.Node) error {
	text, err := yaml.Marshal(n)
	if err != nil {
		return err
	}
	return w.login.UnmarshalYAML(&foreignNode{text})
}

func TestAValueForAMethodThatTakesNoNodeIsRefused(t *testing.T) {
	type inline struct {
		Login login `yaml:",inline"`
	}
	var got struct {
		Login   login
		Logins  []*login
		Realm   realm
		Wrapped wrappedLogin
		Inline  inline
		Nested  struct {
			Inline inline `yaml:",inline"`
		}
	}
	for _, text := range []string{"login: {realm: a}", "login: a", "logins: [{}]", "realm: {}", "inline: {realm: a}", "nested: {}"} {
		err := rewriteyaml.Unmarshal([]byte(text), &got)
		assert.ErrorContains(t, err, "line 1: ", text)
		assert.ErrorContains(t, err, "is for another YAML library", text)
	}
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{login: null, logins: [], realm: a, wrapped: {realm: b}}"), &got))
	assert.Equal(t, "a", got.Realm.Realm)
	assert.Equal(t, login{Realm: "b", Required: true}, got.Wrapped.login)
}

func TestARepeatedKeyHidesNoOtherSlipOfAMethod(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("{name: a, name: b, retires: 1}"), new(service))
	assert.ErrorContains(t, err, "repeats")
	assert.ErrorContains(t, err, "did you mean retries?")
}

func TestTheErrorOfAMethodGetsItsLine(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("secrets:\n- a\n- lost"), newCallersTypes())
	assert.ErrorIs(t, err, errLost)
	assert.EqualError(t, err, "line 3: the secret is lost")
}

func TestTheEOFOfAMethodIsNoEmptyFile(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("secrets: ['']"), newCallersTypes())
	assert.EqualError(t, err, "line 1: EOF")
	assert.NotErrorIs(t, err, io.EOF)
}

func TestTheErrorOfAMethodWaitsForTheOthers(t *testing.T) {
	err := rewriteyaml.Unmarshal([]byte("secrets: [lost]\noptions:"), newCallersTypes())
	assert.ErrorContains(t, err, `"options" has no value`)
	assert.NotErrorIs(t, err, errLost)
}

func TestATypeDefinedFromOursIsTheCallers(t *testing.T) {
	type Fields rewrite.Rule
	var got Fields
	require.NoError(t, rewriteyaml.Unmarshal([]byte("{hook: , order: 010}"), &got))
	assert.Equal(t, Fields{Order: 8}, got)
}

func TestAMethodThatNeedsDefaultsIsCheckedOnlyForKeys(t *testing.T) {
	got := newCallersTypes()
	require.NoError(t, rewriteyaml.Unmarshal([]byte("delegate: {host: , priority: 1.5}"), got))
	assert.Equal(t, &route.Pattern{Priority: 1}, got.Delegate.target)
}
