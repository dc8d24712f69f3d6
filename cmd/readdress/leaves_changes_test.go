package main

// This file makes the changes and the siblings for leaves_test.go. Objects are trees of the values that
// package json decodes, and no function modifies one. A path has a key or an index for each level.

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A leafChange is a sample in which one leaf has another value, or is missing.
type leafChange struct {
	name   string
	path   []any // of the leaf; it begins with the index of the object
	result []any
}

func changesOf(sample []any) (changes []leafChange) {
	for _, path := range leavesIn(sample, nil) {
		var keys []string
		for _, step := range path {
			if key, ok := step.(string); ok {
				keys = append(keys, key)
			}
		}
		object := sample[path[0].(int)]
		name := fmt.Sprintf("%s %s: %s", valueAt(object, "kind"), valueAt(object, "metadata", "name"), strings.Join(keys, "."))
		changes = append(changes,
			leafChange{name + " is changed", path, replaced(sample, path, another(valueAt(sample, path...))).([]any)},
			leafChange{name + " is removed", path, replaced(sample, path, nil).([]any)})
	}
	return changes
}

// leavesIn returns the paths of the leaves in a tree, which is at the given path.
func leavesIn(tree any, path []any) (paths [][]any) {
	switch tree := tree.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(tree)) {
			paths = append(paths, leavesIn(tree[key], append(slices.Clip(path), key))...)
		}
	case []any:
		for i, item := range tree {
			paths = append(paths, leavesIn(item, append(slices.Clip(path), i))...)
		}
	default:
		paths = append(paths, path)
	}
	return paths
}

// otherWords has a valid alternative for each word that cannot simply get another letter.
var otherWords = map[string]string{
	"true": "false", "Prefix": "Exact", "Exact": "Prefix", "HTTPS": "HTTP", "Selector": "All", "ClientIP": "None",
	"basic": "digest", "h2c": "h2", "WeightedLeastRequest": "Random",
}

var lastNumber = regexp.MustCompile(`^(.*?)(\d+)(\D*)$`)

// another returns a different value that is likely to be valid, since a rejected one is never proved.
func another(leaf any) any {
	switch leaf := leaf.(type) {
	case bool:
		return !leaf
	case float64:
		return leaf + 1
	}
	text := leaf.(string)
	if other, ok := otherWords[text]; ok {
		return other
	}
	if m := lastNumber.FindStringSubmatch(text); m != nil {
		n, _ := strconv.Atoi(m[2]) // it has only a few digits
		return m[1] + strconv.Itoa(n+1) + m[3]
	}
	return text + "x"
}

func valueAt(tree any, path ...any) any {
	for _, step := range path {
		if i, ok := step.(int); ok {
			tree = tree.([]any)[i]
		} else {
			tree = tree.(map[string]any)[step.(string)]
		}
	}
	return tree
}

// replaced returns a tree that has another value at a path, or none if that is nil.
func replaced(tree any, path []any, value any) any {
	if len(path) == 0 {
		return value
	}
	child := replaced(valueAt(tree, path[0]), path[1:], value)
	if i, ok := path[0].(int); ok {
		list := slices.Clone(tree.([]any))
		list[i] = child
		return slices.DeleteFunc(list, func(item any) bool { return item == nil })
	}
	fields := maps.Clone(tree.(map[string]any))
	fields[path[0].(string)] = child
	maps.DeleteFunc(fields, func(_ string, field any) bool { return field == nil })
	return fields
}

func hasSibling(tree any) bool { return strings.Contains(fmt.Sprint(tree), "first") }

func siblingOf(tree any) any {
	for _, path := range leavesIn(tree, nil) {
		if text, ok := valueAt(tree, path...).(string); ok {
			tree = replaced(tree, path, strings.ReplaceAll(text, "first", "second"))
		}
	}
	return tree
}

// withSiblings returns the objects of own, and a sibling for each object of other that can have one.
// If item is the path of an item in a list, that item gets a sibling too, and its object gets none.
func withSiblings(own, other []any, item []any) []any {
	all := slices.Clone(own)
	if item != nil {
		list := item[:len(item)-1]
		longer := append(slices.Clip(valueAt(own, list...).([]any)), siblingOf(valueAt(other, item...)))
		all = replaced(own, list, longer).([]any)
	}
	for i, object := range other {
		ownsItem := item != nil && item[0] == i
		if !ownsItem && hasSibling(valueAt(object, "metadata")) {
			all = append(all, siblingOf(object))
		}
	}
	return all
}

// trialsWithSiblings repeats a change beside a sibling of its object, and beside one of each item that
// contains the leaf. The sibling has the old value, or the new one, or it makes the opposite change.
func trialsWithSiblings(sample []any, change leafChange) (trials []trial) {
	add := func(sibling string, item []any) {
		was, now := sample, change.result
		trials = append(trials,
			trial{what: "if " + sibling + " has the old value", before: withSiblings(was, was, item), after: withSiblings(now, was, item)},
			trial{what: "if " + sibling + " has the new value", before: withSiblings(was, now, item), after: withSiblings(now, now, item)},
			trial{what: "if " + sibling + " swaps values with it", before: withSiblings(was, now, item), after: withSiblings(now, was, item)})
	}
	if hasSibling(valueAt(sample, change.path[0], "metadata")) {
		add("a sibling of the object", nil)
	}
	for n := 2; n < len(change.path); n++ {
		item := change.path[:n]
		if _, isIndex := item[n-1].(int); isIndex && hasSibling(valueAt(sample, item...)) {
			add(fmt.Sprint("a sibling of ", item[1:]), item)
		}
	}
	return trials
}
