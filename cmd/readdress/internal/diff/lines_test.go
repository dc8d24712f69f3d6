package diff

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

func TestListsAsPeopleSaveThem(t *testing.T) {
	const text = "h/é\r\n\r\n  # comment\n\th/é \u00a0\n\ufeffh/é#top\nh/é\u200b # comment"
	for _, e := range []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		saved, err := e.NewEncoder().String(text)
		require.NoError(t, err)
		l := NewLineReader(strings.NewReader(saved))
		for _, n := range []int{1, 4, 5, 6} {
			line, err := l.Next()
			require.NoError(t, err, e)
			url, err := ParseListLine(line)
			assert.Equal(t, []any{n, "h/é", nil}, []any{l.Line, url, err}, e)
		}
		_, err = l.Next()
		assert.ErrorIs(t, err, io.EOF, e)
	}
}

func TestListLinesThatAreRefused(t *testing.T) {
	for _, line := range []string{"GET h/a", "h/a\t200", "h/a\rh/b", "h\x00/\x00", "h/\xe9", "h/a\u200bb"} {
		_, err := ParseListLine(line)
		assert.Error(t, err, "%q", line)
	}
}

func TestReadingContinuesAfterALongLine(t *testing.T) {
	text := strings.Repeat("a", 1<<20) + "\nb"
	l := NewLineReader(strings.NewReader(text))
	_, err := l.Next()
	require.ErrorIs(t, err, ErrLongLine)
	line, err := l.Next()
	assert.Equal(t, []any{"b", nil, 2, int64(len(text))}, []any{line, err, l.Line, l.Bytes})
}
