package rewriteyaml_test

// Types with an UnmarshalYAML for a library such as gopkg.in/yaml.v3.

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/visibility"
)

// An otherNode stands in for that library's: it is another type with the same fields.
type otherNode yaml.Node

func (n *otherNode) Decode(v any) error { return (*yaml.Node)(n).Decode(v) }

var errLoud = errors.New("too loud")

// A level only checks its value. It also spoils its node, which has to be a copy.
type level string

func (l *level) UnmarshalYAML(n *otherNode) error {
	if n.Value == "loud" {
		return errLoud
	}
	*l, n.Value = level(n.Value), "spoiled"
	return nil
}

// A rank is written as a name.
type rank int

func (r *rank) UnmarshalYAML(n *otherNode) error {
	*r = rank(len(n.Value))
	return nil
}

// A gate has a default.
type gate struct{ Closed bool }

func (g *gate) UnmarshalYAML(n *otherNode) error {
	type plain gate
	g.Closed = true
	return n.Decode((*plain)(g))
}

type section struct {
	Name     string
	Level    level
	Rank     rank
	Gate     *gate
	Options  rewrite.Options
	Sections []section
	Inline   struct {
		Name string
		Gate gate `yaml:",inline"`
	}
}

func (s *section) UnmarshalYAML(n *otherNode) error {
	type plain section
	err := n.Decode((*plain)(s))
	if s.Name == "panic" {
		panic("no such name")
	}
	return err
}

func TestAMethodOfAnotherLibraryMayCheckItsValue(t *testing.T) {
	const text = `
Level: &l debug
options: {allowedHosts: [shop.example]}
gate: {closed: false}
inline: {name: a, closed: true}
sections: [<<: {level: *l}]
`
	want := section{
		Name: "default", Level: "debug", Gate: new(gate), Sections: []section{{Level: "debug"}},
		Options: rewrite.Options{AllowedHosts: []string{"shop.example"}},
	}
	want.Inline.Name, want.Inline.Gate.Closed = "a", true
	got := section{Name: "default"}
	require.NoError(t, rewriteyaml.Unmarshal([]byte(text), &got))
	assert.Equal(t, want, got)
}

func TestAMethodOfAnotherLibraryIsNotLost(t *testing.T) {
	for text, want := range map[string]string{
		"sections: [level: loud]": `"level" is refused .*: too loud`,
		"sections: [name: panic]": `an item of "sections" is refused .*no such name`,
		"rank: high":              `"rank" needs the method`,
		"gate: {}":                `"gate" needs the method`,
		"inline: {name: a}":       `"inline" needs the method`,
		"optoins: {}":             `the key "optoins" is unknown`,
		"options: {maxLength: a}": `"maxLength" has the text "a"`,
	} {
		var got section
		err := rewriteyaml.Unmarshal([]byte("name: a\n"+text), &got)
		assert.Regexp(t, "^line 2: "+want+".*$", err, text)
		assert.Zero(t, got, text)
	}
	assert.ErrorIs(t, rewriteyaml.Unmarshal([]byte("loud"), new(level)), errLoud)
}

type meshWithSection struct {
	config  visibility.Config
	section section
}

func (m *meshWithSection) UnmarshalYAML(unmarshal func(any) error) error {
	return errors.Join(m.config.UnmarshalYAML(unmarshal), unmarshal(&m.section))
}

func TestTheKeysOfAMeshHideNoErrorOfSuchAMethod(t *testing.T) {
	assert.NoError(t, rewriteyaml.Unmarshal([]byte("{rootNamespace: a, name: b}"), new(meshWithSection)))
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("{rootNamespace: a, name: panic}"), new(meshWithSection)), "no such name")
}

func TestAnEmbeddedTypeWithSuchAMethodNeedsAName(t *testing.T) {
	text := []byte("{closed: true, port: 80}")
	var embedded struct {
		gate `yaml:",inline"`
		Port int
	}
	assert.ErrorContains(t, rewriteyaml.Unmarshal(text, &embedded), "give that field a name")
	var named struct {
		Gate gate `yaml:",inline"`
		Port int
	}
	require.NoError(t, rewriteyaml.Unmarshal(text, &named))
	assert.True(t, named.Gate.Closed)
	assert.Equal(t, 80, named.Port)
}

func TestWorkOfMethodsOfAnotherLibrary(t *testing.T) {
	c := cost.NewCounter(t)
	load := func(text string) func() {
		return func() { require.NoError(t, rewriteyaml.Unmarshal([]byte(text), new(section))) }
	}
	c.Linear("nesting", 100, func(n int) func() { return load(strings.Repeat("{sections: [", n) + strings.Repeat("]}", n)) })
	c.Linear("aliases", 100, func(n int) func() { return load("sections: [&a {level: debug}" + strings.Repeat(", *a", n) + "]") })
}

// The method of a quota declares its key, which has no tag.
type quota struct{ MaxConns int }

func (q *quota) UnmarshalYAML(n *otherNode) error {
	var written struct {
		MaxConns int `yaml:"maxConns"`
	}
	err := n.Decode(&written)
	if written.MaxConns < 0 {
		return errLoud
	}
	q.MaxConns = written.MaxConns
	return err
}

func TestSuchAMethodAlsoGetsTheKeysAsTheyAreWritten(t *testing.T) {
	var got []quota
	require.NoError(t, rewriteyaml.Unmarshal([]byte("[&a {maxConns: 5}, *a, <<: *a]"), &got))
	assert.Equal(t, []quota{{5}, {5}, {5}}, got)
	assert.ErrorIs(t, rewriteyaml.Unmarshal([]byte("maxConns: -1"), new(quota)), errLoud)
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("MAXCONNS: 5"), new(quota)), "needs the method")
}

// The method of a shield knows its key in lower case, and so skips it as people write it.
type shield struct{ VerifyTLS bool }

func (s *shield) UnmarshalYAML(n *otherNode) error {
	var written struct{ VerifyTLS *bool }
	err := n.Decode(&written)
	if written.VerifyTLS != nil && !*written.VerifyTLS {
		return errLoud
	}
	s.VerifyTLS = written.VerifyTLS != nil
	return err
}

func TestTheSecondCallDoesNotOverruleARefusalOfAZeroValue(t *testing.T) {
	assert.NoError(t, rewriteyaml.Unmarshal([]byte("verifyTLS: true"), new(shield)))
	assert.ErrorIs(t, rewriteyaml.Unmarshal([]byte("verifyTLS: false"), new(shield)), errLoud)
}

// The methods of these pools refuse both 0 and 500, so they fail in both calls. Their errors differ.
type (
	pool struct {
		Name     string
		MaxConns int
	}
	poolInPlace pool // decodes into its receiver
	poolAside   pool // stores nothing before it has checked all
	poolWithTag pool // knows the key as it is written
	strictPool  pool // also refuses it in lower case
)

func (p pool) check(n *otherNode) error {
	if p.MaxConns < 1 || p.MaxConns > 100 {
		return fmt.Errorf("%d in line %d is not from 1 to 100", p.MaxConns, n.Line)
	}
	return nil
}

func (p *poolInPlace) UnmarshalYAML(n *otherNode) error {
	err := n.Decode((*pool)(p))
	return errors.Join(err, pool(*p).check(n))
}

func (p *poolAside) UnmarshalYAML(n *otherNode) error {
	var read poolInPlace
	err := read.UnmarshalYAML(n)
	if err == nil {
		*p = poolAside(read)
	}
	return err
}

func (p *poolWithTag) UnmarshalYAML(n *otherNode) error {
	var written struct {
		Name     string
		MaxConns int `yaml:"maxConns"`
	}
	err := n.Decode(&written)
	*p = poolWithTag(written)
	return errors.Join(err, pool(*p).check(n))
}

func (p *strictPool) UnmarshalYAML(n *otherNode) error {
	if slices.ContainsFunc(n.Content, func(key *yaml.Node) bool { return key.Value == "maxconns" }) {
		return errors.New("write maxConns")
	}
	return (*poolWithTag)(p).UnmarshalYAML(n)
}

func TestTheErrorIsThatOfTheCallWhichHasReadTheValue(t *testing.T) {
	for _, target := range []any{new(poolInPlace), new(poolAside), new(poolWithTag), new(strictPool)} {
		assert.NoError(t, rewriteyaml.Unmarshal([]byte("{name: a, maxConns: 5}"), target), "%T", target)
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("\n{name: a, maxConns: 500}"), target), ": 500 in line 2 is not", "%T", target)
	}
}

// The methods of these jobs set a default, decode, and check a required field.
type (
	job struct {
		JobName string
		Scheme  string
	}
	jobInPlace job // knows the key in lower case
	trimmedJob job // also changes what it has read
	checkedJob job // first checks the field that has a default
	jobWithTag job // knows the key as it is written
)

var errNoJobName = errors.New("the job name is empty")

func (j job) check() error {
	if j.JobName == "" {
		return errNoJobName
	}
	return nil
}

func (j *jobInPlace) UnmarshalYAML(n *otherNode) error {
	j.Scheme = "http"
	err := n.Decode((*job)(j))
	return errors.Join(err, job(*j).check())
}

func (j *trimmedJob) UnmarshalYAML(n *otherNode) error {
	err := (*jobInPlace)(j).UnmarshalYAML(n)
	j.JobName = strings.TrimSuffix(j.JobName, "-job")
	return err
}

func (j *checkedJob) UnmarshalYAML(n *otherNode) error {
	err := (*jobInPlace)(j).UnmarshalYAML(n)
	if j.Scheme == "" {
		return errors.New("the scheme is empty")
	}
	return err
}

func (j *jobWithTag) UnmarshalYAML(n *otherNode) error {
	written := struct {
		JobName string `yaml:"jobName"`
		Scheme  string
	}{Scheme: "http"}
	err := n.Decode(&written)
	*j = jobWithTag(written)
	return errors.Join(err, job(*j).check())
}

func TestASkippedDefaultIsNotBlamedOnARequiredField(t *testing.T) {
	for _, target := range []any{new(jobInPlace), new(trimmedJob), new(checkedJob), new(jobWithTag)} {
		assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("jobName: web-job"), target), "needs the method", "%T", target)
		assert.ErrorIs(t, rewriteyaml.Unmarshal([]byte("scheme: https"), target), errNoJobName, "%T", target)
		assert.NoError(t, rewriteyaml.Unmarshal([]byte("{jobName: web, scheme: https}"), target), "%T", target)
	}
}

func TestANodeThatWouldNotReceiveItsValueIsRefused(t *testing.T) {
	type element struct { // it only resembles a Node
		Tag, Value string
		Content    []*element
	}
	var got struct {
		Plain    yaml.Node
		Pointer  *yaml.Node
		Other    otherNode
		Many     map[string]*otherNode
		Element  element
		Embedder struct{ yaml.Node }
		Inline   struct {
			Node yaml.Node `yaml:",inline"`
		}
	}
	for _, text := range []string{"pointer: {tag: v1, value: blue}", "other: {tag: v1}", "other: blue", "pointer: [a]", "many: {a: {b: c}}"} {
		assert.Regexp(t, `^line 1: .* make the field a yaml.Node of go.yaml.in/yaml/v3[^\n]*$`, rewriteyaml.Unmarshal([]byte(text), &got), text)
	}
	assert.ErrorContains(t, rewriteyaml.Unmarshal([]byte("inline: {tag: v1}"), &got), `"tag" is unknown`)

	const sound = "{plain: {tag: v1}, pointer: {}, other: , many: {a: null}, element: {tag: p}, embedder: {node: a}}"
	require.NoError(t, rewriteyaml.Unmarshal([]byte(sound), &got))
	assert.Equal(t, []string{"v1", "p", "a"}, []string{got.Plain.Content[1].Value, got.Element.Tag, got.Embedder.Value})
}
