package sitehttp

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func readReply(src io.Reader) (*http.Response, string, error) {
	c, res := &conn{reader: bufio.NewReader(src)}, &http.Response{Header: make(http.Header)}
	body := &replyBody{conn: c}
	if err := readHead(c.reader, res, new([]byte)); err != nil {
		return nil, "", err
	}
	if err := body.frame(res, http.MethodGet); err != nil {
		return nil, "", err
	}
	text, err := io.ReadAll(body)
	return res, string(text), err
}

// FuzzReply holds the reader against net/http's, for the responses that both accept and that
// have none of the faults which it is there to find.
func FuzzReply(f *testing.F) {
	for _, seed := range []string{
		"HTTP/1.1 200 OK\r\nContent-Length: 3\r\nA: 1\r\na: 2\r\n 3\r\n\r\nabcd",
		"HTTP/1.1 200\nTransfer-Encoding: Chunked\nTrailer: a, b\n\n1;x\r\na\r\n0A\r\n0123456789\r\n0\r\nA: 1\r\n\r\n",
		"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nab\r\n",
		"HTTP/1.0 304  Same\r\nContent-Length: 3\r\nPragma: no-cache\r\n\r\n",
		"HTTP/1.0 500 Oh\r\n\r\nto the end",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, body, err := readReply(strings.NewReader(text))
		_, slowBody, slowErr := readReply(iotest.OneByteReader(strings.NewReader(text)))
		require.Equal(t, body, slowBody)
		require.Equal(t, err, slowErr)

		want, wantErr := http.ReadResponse(bufio.NewReader(strings.NewReader(text)), nil)
		if err != nil || wantErr != nil || want.StatusCode < 200 || !want.ProtoAtLeast(1, 1) && got.Header["Transfer-Encoding"] != nil {
			return
		}
		for name := range want.Header {
			if strings.Contains(name, " ") {
				return
			}
		}
		if wantBody, err := io.ReadAll(want.Body); err == nil {
			assert.Equal(t, want.StatusCode, got.StatusCode)
			assert.Equal(t, string(wantBody), body)
			assert.Len(t, got.Header["A"], len(want.Header["A"]))
			assert.Len(t, got.Trailer["A"], len(want.Trailer["A"]))
		}
	})
}
