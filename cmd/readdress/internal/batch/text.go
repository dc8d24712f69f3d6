package batch

// Reading a question strictly.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// parseQuestion reads a line. On error it still returns the ID, if it can.
func parseQuestion(line string) (q Question, err error) {
	s := jsonread.Scanner{Text: line}
	v, ok := s.Value()
	if !ok {
		if _, err := jsonread.Parse(line); err.Offset < len(line) {
			return q, fmt.Errorf("byte %d: %w", err.Offset, err)
		}
		return q, errors.New("the line ends before the question does: write each on one line")
	}
	if id := v.Get("id"); utf8.ValidString(id.Raw) { // answers are UTF-8
		q.ID = json.RawMessage(id.Raw)
	}
	if !s.AtEnd() {
		return q, errors.New("there is more text after the question: write one per line")
	}
	if err = cmp.Or(checkText(line), checkKeys(v)); err == nil {
		err = jsonread.Decode(v, &q)
	}
	return q, err
}

// checkText reports the first character that decoding would silently replace.
func checkText(line string) error {
	err := jsonread.CheckText(line)
	if err == nil {
		return nil
	}
	i := err.Offset
	if errors.Is(err, jsonread.ErrUTF8) {
		return fmt.Errorf("byte %d, 0x%02x, is not UTF-8: write the line as UTF-8, and other bytes of a URL as %%%02X", i, line[i], line[i])
	}
	return fmt.Errorf("byte %d, %s, is half a character: write both halves, or the character itself", i, line[i:i+6])
}

// fields are the keys that a question can have.
var fields = func() []string {
	var names []string
	for f := range reflect.TypeFor[Question]().Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		names = append(names, name)
	}
	return names
}()

// checkKeys reports a key of a question that has other letter case than the field,
// and one that is there twice, in its headers and classes too.
func checkKeys(question jsonread.Value) error {
	return eachKey(question, func(name string, value jsonread.Value) error {
		if !slices.Contains(fields, name) {
			return fmt.Errorf("unknown field %q: write one of %s", name, strings.Join(fields, ", "))
		}
		switch name {
		case "classes":
			return within(name, eachKey(value, func(string, jsonread.Value) error { return nil }))
		case "headers", "response":
			for _, header := range value.Items() {
				if err := within(name, eachKey(header, headerKey)); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

func headerKey(name string, _ jsonread.Value) error {
	if name != "name" && name != "value" {
		return fmt.Errorf("unknown field %q: a header has name and value", name)
	}
	return nil
}

func within(field string, err error) error {
	if err != nil {
		return fmt.Errorf("%s: %w", field, err)
	}
	return nil
}

// eachKey visits the keys of an object, and reports one that is there twice. null
// has none.
func eachKey(object jsonread.Value, visit func(name string, value jsonread.Value) error) error {
	seen := make(map[string]bool)
	for _, m := range object.Members() {
		if seen[m.Name] {
			return fmt.Errorf("%q is there twice: remove one", m.Name)
		}
		if err := visit(m.Name, m.Value); err != nil {
			return err
		}
		seen[m.Name] = true
	}
	return nil
}
