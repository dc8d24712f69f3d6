package unread

// This file finds the labels that matter, which are those that a selector may ask for.

import (
	"regexp"
	"strings"
)

// A scope is what a selector chooses among.
type scope int8

const (
	amongObjects scope = iota
	amongNamespaces
	amongPods
)

// A selection is a label that a selector may ask for.
type selection struct {
	key   string
	among scope
}

var (
	// These match a field or a flag that is a selector.
	namespaceSelector = regexp.MustCompile(`(?i)namespaces?[-_.]?selector`)
	labelSelector     = regexp.MustCompile(`(?i)label[-_.]?(selector|filter)`)
	podSelector       = regexp.MustCompile(`(?i)(pod|endpoint|workload)selector|^spec\.selector\b`)
	anySelector       = regexp.MustCompile(`(?i)selector|\.match(Labels|Expressions)\b`)
	// scheduling matches the fields whose selectors only place pods.
	scheduling = regexp.MustCompile(`(?i)affinity|topologySpread|nodeSelector`)

	labelKey = regexp.MustCompile(`[-\w./]+`)
)

// selectsAmong returns what a value of o may select. Workloads and Services select only their own pods.
func selectsAmong(o *object, v value) []scope {
	text := strings.ToLower(v.path + " " + v.text)
	switch {
	case !strings.Contains(text, "selector") && !strings.Contains(text, "match") && !strings.Contains(text, "filter"):
		return nil // as for most values, and much sooner than the expressions would find that
	case scheduling.MatchString(v.path):
		return nil
	case namespaceSelector.MatchString(text):
		return []scope{amongNamespaces}
	case labelSelector.MatchString(text):
		return []scope{amongObjects}
	case o.isOfHarmlessKind(), o.is("Service"):
		return nil
	case podSelector.MatchString(v.path):
		return []scope{amongPods}
	case anySelector.MatchString(v.path):
		return []scope{amongObjects, amongPods}
	}
	return nil
}

// addSelectors records the labels that the selectors among the texts of o may ask for. The value of a
// flag or a variable may be the text after its name.
func (c *census) addSelectors(o *object, texts []value) {
	for i, v := range texts {
		for _, among := range selectsAmong(o, v) {
			text := v.text
			isName := namespaceSelector.MatchString(v.text) || labelSelector.MatchString(v.text)
			if isName && i+1 < len(texts) {
				text += " " + texts[i+1].text
			}
			for _, key := range append(labelKey.FindAllString(text, -1), keyIn(v.path)) {
				put(&c.selected, selection{key, among})
			}
		}
	}
}

// beforeKey matches the path of a selector up to the key of a label, which may have dots itself.
var beforeKey = regexp.MustCompile(`(?i)^.*(selector|labels)\.`)

func keyIn(path string) string { return beforeKey.ReplaceAllString(path, "") }

// isSelected reports whether a selector may ask for a label of o.
func (c *census) isSelected(o *object, key string) bool {
	if o.is("Namespace") {
		return c.selected[selection{key, amongNamespaces}] && key != "kubernetes.io/metadata.name" // the API server sets that one
	}
	return c.selected[selection{key, amongObjects}] && !o.isOfHarmlessKind()
}

const podLabels = "spec.template.metadata.labels."

// selectedPodLabels returns the labels of the pods of a workload by which a policy may apply to them.
func (c *census) selectedPodLabels(o *object) (fields []Field) {
	for _, v := range o.values() {
		key, isLabel := strings.CutPrefix(v.path, podLabels)
		if isLabel && c.selected[selection{key, amongPods}] {
			fields = append(fields, Field{Of: o.source(), Name: v.path, key: v.key, value: v.text})
		}
	}
	return fields
}
