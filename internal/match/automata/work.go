package automata

// The measure of work, in which a byte that a run consumes is 1. The weights follow the time that each
// operation takes, so that no kind of work makes a budget last much longer than another.
// BenchmarkWorstExpression in package rewrite shows how close they are.

import "math"

// What a search adds to its work.
const (
	workOfInstruction = 12
	workOfRecording   = 3 // more for each byte of a run, in the second attempt
)

// What a search adds to its surcharge, which is the work that Match leaves out for a short text.
const (
	workOfWideClass = 48 // for a character outside ASCII, if a class has only some of those
	workOfRune      = 12 // for any other
	workOfScanning  = 2  // for each byte at which no match begins
	bytesPerWork    = 8  // of a record that is cleared, and of a literal
)

// What happens around a search.
const (
	workOfCall      = 64
	workOfMatch     = 24
	workOfOffset    = 24 // for each one of a match, which has to be stored
	workOfReading   = 2  // for each byte of the text, which the caller checks for escapes
	workOfDecoding  = 4  // more for each, if it has some to decode
	workOfRestoring = 2  // and more again for each offset of a match
	workOfWriting   = 8  // see Budget.PayForText
	workOfPiece     = 8  // see Query.Pieces
)

// workPerUnit is how much work a unit of regex.Limits.Budget pays for.
const workPerUnit = 4

// workOf returns the work that so many units pay for. It is positive, because a limit of 0 means none.
func workOf(units int64) int64 { return max(min(units, math.MaxInt64/(2*workPerUnit))*workPerUnit, 1) }

func costOf(work int64) int64 { return work / workPerUnit }

// spent returns all the work of s.
func (s *search[T]) spent() int64 { return s.work + s.surcharge }

// isOver reports whether s has to stop.
func (s *search[T]) isOver() bool { return s.limit > 0 && s.spent() > s.limit }

// affords reports whether s can take on that much work.
func (s *search[T]) affords(work int64) bool { return s.limit == 0 || s.spent()+work <= s.limit }
