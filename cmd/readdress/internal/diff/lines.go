package diff

// Reading URL lists and logs as editors and shells save them.

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxLine is more than servers accept in a request line.
const maxLine = 64 << 10

// ErrLongLine reports a line that was skipped. Reading can continue after it.
var ErrLongLine = errors.New("the line is longer than 64 KiB")

// A LineReader reads UTF-8, or UTF-16 with a byte-order mark, in constant memory.
type LineReader struct {
	in    *bufio.Reader
	Line  int   // the number of the last line read
	Bytes int64 // read so far, as UTF-8
}

// NewLineReader returns a LineReader of r.
func NewLineReader(r io.Reader) *LineReader {
	return &LineReader{in: bufio.NewReaderSize(transform.NewReader(r, encoding.BOMOverride(transform.Nop)), maxLine)}
}

// Next returns the next line that is neither blank nor a comment, without the
// white space around it. The error is io.EOF at the end.
func (l *LineReader) Next() (string, error) {
	for {
		line, err := l.in.ReadSlice('\n')
		size := len(line)
		for errors.Is(err, bufio.ErrBufferFull) {
			line, err = l.in.ReadSlice('\n')
			size += len(line)
		}
		if err != nil && (!errors.Is(err, io.EOF) || size == 0) {
			return "", err
		}
		l.Line++
		l.Bytes += int64(size)
		if size > len(line) {
			return "", ErrLongLine
		}
		if text := trim(string(line)); text != "" && text[0] != '#' {
			return text, nil
		}
	}
}

// trim also removes invisible characters, such as the byte-order marks of files
// that were concatenated.
func trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

// CutFragment returns what a client sends of a URL that a person wrote down.
func CutFragment(url string) string {
	url, _, _ = strings.Cut(url, "#")
	return trim(url)
}

// ParseListLine returns the URL or path in a line of a list. It rejects a line
// with anything else but a comment, which would be compared as part of the path.
func ParseListLine(line string) (string, error) {
	url := CutFragment(line)
	for _, r := range url {
		switch {
		case r == 0, r == unicode.ReplacementChar:
			return "", errors.New("the line is not text in a known encoding: save the file as UTF-8")
		case r == ' ', !unicode.IsPrint(r):
			return "", fmt.Errorf("%.100q contains %q: write one URL per line, and percent-encode such characters", url, r)
		}
	}
	return url, nil
}
