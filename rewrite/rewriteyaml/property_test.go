package rewriteyaml_test

// Comparisons with package yaml on generated files.

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/visibility"
)

// decodeStrictly decodes the first document that is not empty, and refuses unknown keys.
func decodeStrictly[T any](text string, into *T) error {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	for {
		document := into // an empty one sets the pointer to nil
		err := decoder.Decode(&document)
		if err != nil || document != nil {
			return err
		}
	}
}

// awkwardTexts are those that an encoder has to quote, and a few others.
var awkwardTexts = []string{"", "a", "/a b", "~", "null", "010", "0.5", "! a", "!a", "*a", "yes", "a: b", "é\n", "- a"}

// fill sets v to a random value.
func fill(r *rand.Rand, v reflect.Value, depth int) {
	switch v.Addr().Interface().(type) {
	case *rewrite.Rule:
		v.Set(reflect.ValueOf(rewritetest.Rules(r, 1)[0]))
		return
	case *netip.Prefix:
		v.Set(reflect.ValueOf(netip.MustParsePrefix("192.0.2.0/24")))
		return
	case *policy.List: // which an Entry does not read back; see its UnmarshalYAML
		return
	case *rewrite.MappingKind, *visibility.Level, *ingress.HeaderAction: // these are written by name
		v.Set(reflect.ValueOf(r.IntN(2)).Convert(v.Type()))
		return
	}
	items := r.IntN(max(4-depth, 1))
	switch kind := v.Kind(); {
	case kind == reflect.String:
		v.SetString(awkwardTexts[r.IntN(len(awkwardTexts))])
	case kind == reflect.Bool:
		v.SetBool(r.IntN(2) == 0)
	case v.CanInt():
		v.SetInt(r.Int64N(20) - 5)
	case v.CanUint():
		v.SetUint(r.Uint64N(20))
	case v.CanFloat():
		v.SetFloat(float64(r.IntN(8)) / 4)
	case kind == reflect.Pointer && items > 0:
		v.Set(reflect.New(v.Type().Elem()))
		fill(r, v.Elem(), depth+1)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), items, items))
		for i := range items {
			fill(r, v.Index(i), depth+1)
		}
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range items {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			fill(r, key, depth+1)
			fill(r, value, depth+1)
			v.SetMapIndex(key, value)
		}
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			if field.CanSet() {
				fill(r, field, depth)
			}
		}
	}
}

// A sharer rewrites a file with anchors, aliases and merge keys, without changing what it says.
type sharer struct {
	r       *rand.Rand
	anchors map[string]*yaml.Node // by their text
}

func (s *sharer) share(t *testing.T, n *yaml.Node) *yaml.Node {
	text, err := yaml.Marshal(n)
	require.NoError(t, err)
	if anchor := s.anchors[string(text)]; anchor != nil && s.r.IntN(2) == 0 {
		return &yaml.Node{Kind: yaml.AliasNode, Value: anchor.Anchor, Alias: anchor}
	}
	for i, child := range n.Content {
		if isKey := n.Kind == yaml.MappingNode && i%2 == 0; !isKey {
			n.Content[i] = s.share(t, child)
		}
	}
	if n.Kind == yaml.MappingNode && s.r.IntN(4) == 0 {
		cut := 2 * s.r.IntN(len(n.Content)/2+1)
		merged := &yaml.Node{Kind: yaml.MappingNode, Content: n.Content[cut:]}
		n.Content = append(slices.Clip(n.Content[:cut]), &yaml.Node{Kind: yaml.ScalarNode, Value: "<<"}, merged)
	}
	if s.anchors[string(text)] == nil {
		n.Anchor, s.anchors[string(text)] = fmt.Sprint("a", len(s.anchors)), n
	}
	return n
}

func TestWhatYAMLWritesLoadsAsWithYAML(t *testing.T) {
	r := testseed.Rand(t, 16, 1)
	for range 25 {
		var written settings
		fill(r, reflect.ValueOf(&written).Elem(), 0)
		plain, err := yaml.Marshal(written)
		require.NoError(t, err)
		var tree yaml.Node
		require.NoError(t, yaml.Unmarshal(plain, &tree))
		shared, err := yaml.Marshal((&sharer{r, map[string]*yaml.Node{}}).share(t, tree.Content[0]))
		require.NoError(t, err)

		for _, text := range [][]byte{plain, shared} {
			got, want := defaults(), defaults()
			require.NoError(t, yaml.Unmarshal(text, want), "%s", text)
			require.NoError(t, rewriteyaml.Unmarshal(text, got), "%s", text)
			require.Equal(t, want, got, "%s", text)
		}
	}
}

// FuzzUnmarshal checks that a file means the same as to package yaml if both accept it, and that nothing panics.
func FuzzUnmarshal(f *testing.F) {
	for _, text := range soundFiles {
		f.Add(text)
	}
	for _, slip := range slips {
		f.Add(slip.text)
	}
	for typed := range otherForms {
		f.Add(typed)
	}
	f.Add("routes: [when: {scheme: HTTPS}]")
	f.Add("{modes: [when: {scheme: Http}], sites: [when: {scheme: hTTps}]}")
	f.Fuzz(func(t *testing.T, text string) {
		got, want := defaults(), defaults()
		err := rewriteyaml.Unmarshal([]byte(text), got)
		if err != nil {
			require.True(t, errors.Is(err, io.EOF) || strings.Contains(err.Error(), "line "), err)
			return
		}
		if decodeStrictly(text, want) != nil || mayDiffer(text, got) {
			return
		}
		lowerSchemes(want)
		gotText, _ := yaml.Marshal(got) // in which a NaN equals itself
		wantText, _ := yaml.Marshal(want)
		if len(gotText) == 0 || string(gotText) != string(wantText) {
			require.Equal(t, want, got)
		}
	})
}

// lowerSchemes converts the only other form that package yaml accepts too, but keeps as it is.
func lowerSchemes(s *settings) {
	lower := func(when *route.Conditions) { when.Scheme = token.LowerScheme(when.Scheme) }
	for i := range s.Routes {
		lower(&s.Routes[i].When)
	}
	for i := range s.Modes {
		lower(&s.Modes[i].When)
	}
	for i := range s.Sites {
		lower(&s.Sites[i].When)
	}
}

// mayDiffer reports whether a file has one of the intended differences.
func mayDiffer(text string, got *settings) bool {
	hasLaterByteOrderMark := strings.Contains(text, "\n\ufeff")
	mayRenameBesideAnInlineMap := len(got.Sites) > 0 && text != strings.ToLower(text)
	return hasLaterByteOrderMark || mayRenameBesideAnInlineMap || overridesAMergedNumber(text) || mayOverrideAnotherCase(text)
}

// mayOverrideAnotherCase reports whether a file with << has a key in two letter cases.
func mayOverrideAnotherCase(text string) bool {
	spellings := map[string]string{}
	var has func(n *yaml.Node) bool
	has = func(n *yaml.Node) bool {
		for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
			key := n.Content[i].Value
			first, isKnown := spellings[strings.ToLower(key)]
			if isKnown && first != key {
				return true
			}
			spellings[strings.ToLower(key)] = key
		}
		return slices.ContainsFunc(n.Content, has)
	}
	var tree yaml.Node
	return strings.Contains(text, "<<") && yaml.Unmarshal([]byte(text), &tree) == nil && has(&tree)
}

// overridesAMergedNumber reports whether a mapping with << has a key that is no text; see TestAnOwnKeyOverridesAMergedOne.
func overridesAMergedNumber(text string) bool {
	var has func(n *yaml.Node) bool
	has = func(n *yaml.Node) bool {
		tags := map[string]bool{}
		for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
			tags[n.Content[i].ShortTag()] = true
		}
		delete(tags, "!!str")
		return tags["!!merge"] && len(tags) > 1 || slices.ContainsFunc(n.Content, has)
	}
	var tree yaml.Node
	return yaml.Unmarshal([]byte(text), &tree) == nil && has(&tree)
}
