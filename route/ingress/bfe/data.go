package bfe

// The structure of rewrite.data, and its layout in the controller's design document.

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// A section is the rules for one hook.
type section struct {
	hook  rewrite.Hook
	name  string
	rules []string // formatted
}

type action struct {
	cmd    string
	params []string
}

// sectionsOf returns the sections that the option Sections names.
func sectionsOf(names map[rewrite.Hook]string, r *dialect.Report) (list []section) {
	if names == nil {
		return []section{{hook: rewrite.AfterLocation, name: "default"}}
	}
	for _, hook := range rewrite.Hooks() {
		if name := names[hook]; slices.ContainsFunc(list, func(s section) bool { return s.name == name }) {
			r.Error(CodeHook, rewrite.Origin{}, "section %s is for two hooks, so %v is left out: give it another name", quote(name), hook)
		} else if name != "" {
			list = append(list, section{hook: hook, name: name})
		}
	}
	return list
}

func formatFile(version string, sections []section) []byte {
	var config []string
	for _, s := range sections {
		config = append(config, jsonString(s.name)+": "+block("[]", s.rules...))
	}
	return []byte(block("{}", `"Version": `+jsonString(version), `"Config": `+block("{}", config...)) + "\n")
}

func formatRule(cond string, actions []action) string {
	var list []string
	for _, a := range actions {
		var params []string
		for _, p := range a.params {
			params = append(params, jsonString(p))
		}
		list = append(list, block("{}", `"Cmd": `+jsonString(a.cmd), `"Params": [`+strings.Join(params, ", ")+"]"))
	}
	return block("{}", `"Cond": `+jsonString(cond), `"Actions": `+block("[]", list...), `"Last": true`)
}

// block puts items between a pair of brackets, indented and one on a line.
func block(brackets string, items ...string) string {
	if len(items) == 0 {
		return brackets
	}
	return strings.ReplaceAll(brackets[:1]+"\n"+strings.Join(items, ",\n"), "\n", "\n    ") + "\n" + brackets[1:]
}

func jsonString(s string) string {
	var b strings.Builder
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(s) // neither a string nor a Builder can fail
	return strings.TrimSuffix(b.String(), "\n")
}
