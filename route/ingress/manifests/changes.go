package manifests

// This file takes patches and generators apart into the fields that they set, for the sourceIndex in copied.go.
// An edit would be too coarse for that, because it ends at the third step of a path.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/document"
)

// A change may alter the field at a path in the objects of a target. An empty path stands for all fields.
type change struct {
	target
	path   []string
	digest string
}

// A patch is an item of patches, or of one of the two older fields for patches.
type patch struct {
	text     string
	selector *document.Node // or nil
}

func (p place) isPatch() bool { return strings.HasPrefix(strings.ToLower(p.field), "patches") }

func (p patch) changes() (list []change) {
	parsed, err := document.Parse("", []byte(p.text))
	if err != nil {
		return []change{{target: targetOf(p.selector), digest: hashOf(p.text)}}
	}
	for _, root := range parsed.Documents {
		for op := range root.Items() { // a JSON patch
			digest := new(digester).value("", op)
			list = append(list, change{targetOf(p.selector), splitPointer(op.Get("path").Text()), digest})
			if op.Get("op").Text() == "move" {
				list = append(list, change{targetOf(p.selector), splitPointer(op.Get("from").Text()), digest})
			}
		}
		if root.Kind() == document.Object {
			targets := targetsOfMerge(root, p.selector)
			list = append(list, changesOfMerge(targets[len(targets)-1], root)...) // the last one is the widest
		}
	}
	return list
}

// changesOfMerge returns a change for each value in a strategic merge patch, in an order that does not depend on
// the order of its keys.
func changesOfMerge(to target, root *document.Node) (list []change) {
	var visit func(path []string, n *document.Node)
	add := func(path, written []string, n *document.Node) {
		list = append(list, change{to, path, fmt.Sprintf("%q %s", written, new(digester).value("", n))})
	}
	visit = func(path []string, n *document.Node) {
		isLeaf := n.Text() != "" || isEmpty(n) || len(path) == maxSteps
		if isLeaf {
			add(path, path, n)
			return
		}
		i := 0
		for item := range n.Items() {
			at := append(slices.Clip(path), strconv.Itoa(i))
			// An item can move or replace the others, as can its name, by which most lists are merged.
			add(at, at, item.Get("name"))
			visit(at, item)
			i++
		}
		for key, value := range n.Members() {
			at := append(slices.Clip(path), key.Text())
			switch {
			case strings.HasPrefix(key.Text(), "$"): // a directive such as $patch affects the fields beside it
				add(path, at, value)
			case slices.Contains([]string{"apiVersion", "kind", "metadata/name", "metadata/namespace"}, strings.Join(at, "/")):
				// These select the object.
			default:
				visit(at, value)
			}
		}
	}
	visit(nil, root)
	slices.SortFunc(list, func(a, b change) int { return cmp.Compare(a.digest, b.digest) })
	return list
}

// changesOfGenerator returns those of a generator of a ConfigMap or Secret, whose digest is whole.
func changesOfGenerator(d *digester, t targetedField, whole string) []change {
	generated := t.targets[0]
	list := []change{
		{generated, []string{"metadata"}, whole}, // its name ends in a hash of all its data
		{generated, []string{"data"}, d.value(t.dir, field(t.value, "files")) + field(t.value, "behavior").Text()},
	}
	var pairs []string
	for literal := range field(t.value, "literals").Items() {
		pairs = append(pairs, literal.Text())
	}
	for _, file := range slices.Concat(namedFiles(t.dir, field(t.value, "envs")), namedFiles(t.dir, field(t.value, "env"))) {
		text, _ := d.folder.readSource(file) // kustomize fails without it
		pairs = slices.AppendSeq(pairs, strings.Lines(strings.TrimPrefix(text, "\uFEFF")))
	}
	for _, pair := range pairs {
		if key, _, ok := strings.Cut(pair, "="); ok {
			list = append(list, change{generated, []string{"data", strings.TrimSpace(key)}, strings.TrimSpace(pair)})
		}
	}
	return list
}
