package annotation

// This file converts rules back to annotations.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
)

// Format converts a plan to the shortest single-line annotations that parse
// back to the same rules, apart from Origins. An empty plan gives an empty map.
//
// Under [DefaultPrefix] the result may be read by BFE's controller. So Format escapes names and values of the query as
// that needs them, and refuses what it would misread: a KeepQuery that needs a list, as several names or
// one that begins with "[" do, and a path with "%". Apart from that, and from escapes that exceed the limit on size,
// it succeeds for every plan that Parse produced with opts.
//
// Other plans also fail if an action has no annotation, if one key needs two orders
// at one hook, or if the grammar cannot express their order. The error is a
// rewrite.RuleErrors, or the [ErrorList] from parsing the closest annotations.
func Format(plan *Plan, opts *Options) (map[string]string, error) {
	if plan == nil {
		return map[string]string{}, nil
	}
	var values [len(keywords)]string
	var errs rewrite.RuleErrors
	var w itemWriter
	for i := range plan.Rules {
		r := &plan.Rules[i]
		row := slices.IndexFunc(keywords[:], func(k keyword) bool { return k.op == r.Action.Op() })
		if row < 0 {
			errs = append(errs, &rewrite.RuleError{Index: i, Origin: r.Origin, Op: r.Action.Op(), Err: errors.New("this action cannot be expressed as an annotation")})
			continue
		}
		args := r.Action.Args()
		var err error
		if opts.prefix() == DefaultPrefix {
			args, err = forBFE(&keywords[row], args)
		}
		errOfAdding := w.add(row, r, args)
		if err = cmp.Or(errOfAdding, err); err != nil {
			errs = append(errs, &rewrite.RuleError{Index: i, Origin: r.Origin, Op: r.Action.Op(), Err: err})
		}
	}
	if len(errs) > 0 {
		return nil, errs
	}
	for _, it := range w.items {
		separator := ","
		if values[it.row] == "" {
			separator = "["
		}
		values[it.row] += separator + it.text()
	}
	annotations := make(map[string]string)
	for row, value := range values {
		if value != "" {
			annotations[opts.prefix()+keywords[row].name] = value + "]"
		}
	}
	if err := checkRoundTrip(annotations, plan.Rules, opts); err != nil {
		return nil, err
	}
	return annotations, nil
}

// forBFE returns the arguments of an action as BFE needs them, or an error if it would do something else with them.
func forBFE(k *keyword, args []string) (written []string, err error) {
	for i, arg := range args {
		switch {
		case k.op == rewrite.OpAddQuery, k.op == rewrite.OpRenameQuery && i == 1:
			arg = string(escape.AppendQuery(nil, arg))
		case k.op == rewrite.OpRenameQuery, k.op == rewrite.OpDeleteQuery, k.op == rewrite.OpKeepQuery:
			arg = escapeSoughtName(arg)
		case k.op != rewrite.OpSetHost && strings.Contains(arg, "%"):
			err = errors.New(`BFE takes a "%" in a path for text, and escapes it again: write the path without escapes, or set Options.Prefix`)
		}
		written = append(written, arg)
	}
	if k.op == rewrite.OpKeepQuery && !fitsString(written) {
		err = errors.New("BFE reads a list as one name, and so deletes the whole query: keep a single name, or list the others in DeleteQuery")
	}
	return written, err
}

// escapeSoughtName escapes only what Parse would decode or refuse. BFE looks for the text as it is, and would miss a[] as a%5B%5D.
func escapeSoughtName(name string) string {
	var escaped []byte
	for name != "" {
		c, size := utf8.DecodeRuneInString(name)
		if c == '%' || c == '+' || c == utf8.RuneError || !unicode.IsPrint(c) {
			escaped = escape.AppendQuery(escaped, name[:size])
		} else {
			escaped = append(escaped, name[:size]...)
		}
		name = name[size:]
	}
	return string(escaped)
}

// fitsString reports whether names can be written as a string. One that begins with a bracket is read as a list.
func fitsString(names []string) bool {
	return len(names) == 1 && !strings.HasPrefix(strings.TrimLeft(names[0], " "), "[")
}

// checkRoundTrip returns an error unless annotations parse back to rules, in
// the same order.
func checkRoundTrip(annotations map[string]string, rules []rewrite.Rule, opts *Options) error {
	again, err := Parse(annotations, opts)
	if err != nil {
		return err
	}
	advice := "give the rules different orders"
	if !slices.IsSortedFunc(rules, compareRunOrder) {
		advice = "sort the rules by order, hook by hook"
	}
	var errs rewrite.RuleErrors
	for i := range rules {
		r, got := &rules[i], &again.Rules[i]
		if r.Hook != got.Hook || r.Order != got.Order || !r.Action.Equal(got.Action) {
			errs = append(errs, &rewrite.RuleError{
				Index: i, Origin: r.Origin, Op: r.Action.Op(),
				Err: fmt.Errorf("annotations would run %v in its place: %s", got.Action, advice),
			})
		}
	}
	if len(errs) > 0 {
		return errs
	}
	return nil
}

// An itemWriter groups rules into items, one per annotation and hook.
type itemWriter struct{ items []pendingItem }

// A pendingItem is a list item to which rules may still be added.
type pendingItem struct {
	row    int // index in keywords
	hook   rewrite.Hook
	order  int
	params string // JSON; an object lacks its closing brace, so that pairs can be appended
}

// add adds r, whose arguments are written as args, to the item for keywords[row] and r's hook. It creates that if necessary.
func (w *itemWriter) add(row int, r *rewrite.Rule, args []string) error {
	at := slices.IndexFunc(w.items, func(it pendingItem) bool { return it.row == row && it.hook == r.Hook })
	if at < 0 {
		params, err := paramsText(keywords[row].form, args)
		w.items = append(w.items, pendingItem{row, r.Hook, r.Order, params})
		return err
	}
	it := &w.items[at]
	if keywords[row].form != formPairs {
		return fmt.Errorf("second action of %s at %v: an annotation allows only one", keywords[row].name, r.Hook)
	}
	if it.order != r.Order {
		return fmt.Errorf("second order of %s at %v: an annotation allows only one", keywords[row].name, r.Hook)
	}
	it.params += "," + pairText(args)
	return nil
}

// text returns the item as JSON.
func (it *pendingItem) text() string {
	b := `{"params":` + it.params
	if keywords[it.row].form == formPairs {
		b += "}"
	}
	if it.hook != rewrite.AfterLocation {
		b += `,"when":"` + it.hook.String() + `"`
	}
	if it.order != 0 {
		b += `,"order":` + strconv.Itoa(it.order)
	}
	return b + "}"
}

// paramsText encodes an action's arguments for pendingItem.params.
func paramsText(f paramsForm, args []string) (string, error) {
	switch f {
	case formTrue:
		return "true", nil
	case formCount:
		return args[0], nil
	case formPairs:
		return "{" + pairText(args), nil
	case formText:
		if len(args) != 1 {
			return "", fmt.Errorf("%d parameters: an annotation allows only one", len(args))
		}
		return quoteJSON(args[0]), nil
	}
	if len(args) == 0 {
		return "", errors.New("no names: write at least one")
	}
	if f == formNameOrNames && fitsString(args) {
		return quoteJSON(args[0]), nil
	}
	var b strings.Builder
	for i, name := range args {
		b.WriteByte("[,"[min(i, 1)])
		b.WriteString(quoteJSON(name))
	}
	return b.String() + "]", nil
}

func pairText(args []string) string { return quoteJSON(args[0]) + ":" + quoteJSON(args[1]) }

// quoteJSON returns s as the shortest JSON string. It does not escape control
// characters, because Parse rejects them either way.
func quoteJSON(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s) + `"`
}
