package rewrite

// Reading the values of parameters out of a path that a template has written. The entry point is solve.
//
// A rule has two templates: the source, which it matches, and the target, which it writes. To map a response
// back, its path is matched against the target. For /{rest}/v{id}.json and /a/b/v8.json, rest is a/b and id is 8.
//
// The matcher for requests, appendMatch, cannot do that. In a target, a parameter can repeat or touch another,
// and the remainder (the one parameter that can contain slashes, p.rest) need not come last. solve still reads
// from left to right without backtracking, because it can count the remainder's slashes first. Above, the path
// has three slashes and the literals have two, so rest has one. It ends at the first "/v" after that slash.
//
// A template is a list of parts. A part is the parameter with the number Group, or a literal if Group is 0.
// A match holds offsets as in package regexp: parameter n is path[match[2*n]:match[2*n+1]].

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// A splitting says how the parameters of a target divide a segment that they share.
type splitting uint8

const (
	leastFirst splitting = iota // {name}.{type} reads a.tar.gz as a and tar.gz
	mostFirst                   // it reads a.tar and gz, as a source does
)

// splittings are in the order in which they are tried.
var splittings = [...]splitting{leastFirst, mostFirst}

// solve returns a match whose parameters make p expand to path, or nil. p is usually a target. It can also be
// a source, for a caller who maps in the other direction or asks whether the rule would match a path.
func (p *pathPattern) solve(path string, by splitting) []int {
	if p.isMixed() { // p is a source with a segment such as {name}.{type}, so match it as for a request
		match := p.appendMatch(nil, path)
		if len(match) == 0 {
			return nil
		}
		return match
	}
	match := p.solveFrom(0, path, p.unknownMatch(), by)
	if match != nil || !p.beginsWithRest() {
		return match
	}
	// With an empty rest, the example gives //v8.json, which Apply reduces to /v8.json. Try that reading.
	match = p.unknownMatch()
	match[2*p.rest], match[2*p.rest+1] = 0, 0
	return p.solveFrom(2, path, match, by) // skip the first slash and the remainder
}

func (p *pathPattern) unknownMatch() []int { return slices.Repeat([]int{-1}, 2*(int(p.groups)+1)) }

// beginsWithRest reports whether the remainder is all of the first segment, as in /{rest}/index.html.
func (p *pathPattern) beginsWithRest() bool {
	isFirst := len(p.parts) > 2 && p.parts[0].Text == "/" && p.rest > 0 && p.parts[1].Group == int(p.rest)
	return isFirst && strings.HasPrefix(p.parts[2].Text, "/")
}

// solveFrom is solve for the parts from first on. It completes match, which has -1 for the parameters
// that are not known yet.
func (p *pathPattern) solveFrom(first int, path string, match []int, by splitting) []int {
	at := 0
	for i := first; i < len(p.parts); i++ {
		part := p.parts[i]
		isUnknown := part.Group > 0 && part.Group != int(p.rest) && match[2*part.Group] < 0
		if isUnknown && by == mostFirst { // solve the whole segment now; the next if then only checks the value
			fits := p.splitSegment(i, path, at, match)
			if !fits {
				return nil
			}
		}
		if part.Group == 0 || match[2*part.Group] >= 0 { // a literal, or a parameter whose value is known
			n, ok := escape.CutPrefix(path[at:], canonical(part.Value(path, match)), false)
			if !ok {
				return nil
			}
			at += n
			continue
		}
		end := p.parameterEnd(i, path, at) // any other parameter takes as little as it can
		if end < 0 {
			return nil
		}
		match[2*part.Group], match[2*part.Group+1] = at, end
		at = end
	}
	if at < len(path) {
		return nil
	}
	return match
}

// splitSegment does the splitting mostFirst for the segment that continues at parts[i] and path[start]. It borrows
// splitAt, which divides the segments of requests, and fills in the unknown parameters. It reports whether they fit.
func (p *pathPattern) splitSegment(i int, path string, start int, match []int) bool {
	var form strings.Builder // the rest of the segment without names, such as {}.{}
	var groups []int
	for _, part := range p.parts[i:] {
		if part.Group > 0 {
			form.WriteString("{}")
			groups = append(groups, part.Group)
			continue
		}
		text, _, endsSegment := strings.Cut(part.Text, "/")
		form.WriteString(text)
		if endsSegment {
			break
		}
	}
	offsets := make([]int, 2*len(groups))
	fits := splitAt(form.String(), path[:segmentEnd(path, start)], start, offsets)
	for k, group := range groups {
		if fits && match[2*group] < 0 {
			match[2*group], match[2*group+1] = offsets[2*k], offsets[2*k+1]
		}
	}
	return fits
}

// parameterEnd returns the first offset at which the parameter parts[i], begun at path[start], can end, or -1.
func (p *pathPattern) parameterEnd(i int, path string, start int) int {
	end, isRest := start, p.parts[i].Group == int(p.rest)
	if isRest { // skip the slashes that it must contain: the "a/" of a/b
		for range p.slashesInRest(path) {
			end = min(segmentEnd(path, end)+1, len(path))
		}
	}
	// Move on within this segment until the literal that follows the parameter fits: "/v" for rest, ".json" for id.
	literal, after := "", p.parts[i+1:]
	if len(after) > 0 && after[0].Group == 0 {
		literal, after = after[0].Text, after[1:]
	}
	for {
		n, ok := escape.CutPrefix(path[end:], literal, false)
		hasValue := isRest || end > start // only the parameter for the rest may be empty
		leavesNothingOver := len(after) > 0 || end+n == len(path)
		if ok && hasValue && leavesNothingOver {
			return end
		}
		if end == len(path) || path[end] == '/' {
			return -1
		}
		_, width := escape.OctetAt(path, end)
		end += width
	}
}

// slashesInRest returns how many slashes the parameter p.rest must contain for p to expand to path.
func (p *pathPattern) slashesInRest(path string) int {
	slashes, uses := strings.Count(path, "/"), 0
	for _, part := range p.parts {
		slashes -= strings.Count(part.Text, "/")
		if part.Group == int(p.rest) {
			uses++
		}
	}
	return slashes / uses // a target such as /{rest}/x/{rest} has the value twice
}
