package play

// A file that holds rules in the JSON form of package rewrite.

import (
	"cmp"
	"errors"
	"sort"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/batch"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/manifests"
)

type rules struct {
	program *rewrite.Program
	file    string
	lines   []int // the offsets at which they start
}

// compileRules compiles a file. The error joins a [manifests.Error] for each mistake.
func compileRules(f File, allowedHosts []string) (*rules, error) {
	r := &rules{file: f.Name}
	offset := 0
	for line := range strings.Lines(f.Text) {
		r.lines = append(r.lines, offset)
		offset += len(line)
	}
	// ParseRules has the offset of a syntax error only in its message.
	root, syntax := jsonread.Parse(f.Text)
	if syntax = cmp.Or(syntax, jsonread.CheckText(f.Text)); syntax != nil {
		return nil, &manifests.Error{Position: r.position(syntax.Offset), Detail: syntax.Err.Error()}
	}
	if root.Kind() != jsonread.List {
		return nil, &manifests.Error{Position: r.position(root.Offset), Detail: `rules must be in a list: write [{"action": ...}]`}
	}
	list, err := rewrite.ParseRules([]byte(f.Text), "")
	if err == nil {
		r.program, err = rewrite.Compile(list, &rewrite.Options{AllowedHosts: allowedHosts})
	}
	faults, ok := errors.AsType[rewrite.RuleErrors](err)
	if !ok {
		return r, err
	}
	var errs []error
	for _, fault := range faults {
		at := r.position(fault.Origin.Offset)
		fault.Origin = rewrite.Origin{} // the message need not repeat the position
		errs = append(errs, &manifests.Error{Position: at, Detail: engine.Flags.RuleError(fault).Error()})
	}
	return nil, errors.Join(errs...)
}

func (r *rules) position(offset int) manifests.Position {
	line := max(1, sort.SearchInts(r.lines, offset+1))
	return manifests.Position{File: r.file, Line: line, Column: offset - r.lines[line-1] + 1}
}

func (r *rules) run(q *batch.Question) (*batch.Rewrite, error) {
	result, fault := q.Rewrite(r.program, func(o rewrite.Origin) *engine.Position { return engine.NewPosition(r.position(o.Offset)) })
	if fault != nil {
		return nil, errors.New(fault.Message)
	}
	return result, nil
}
