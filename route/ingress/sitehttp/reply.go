package sitehttp

// This file reads an HTTP/1 response. http.ReadResponse overlooks the framing of some
// faulty ones, so that they would pass for complete, and refuses some valid chunks.

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/textproto"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

func malformed(part, text string) error {
	return fmt.Errorf("sitehttp: the upstream sent the malformed %s %.64q", part, text)
}

// readHead replaces res, but keeps the memory of its Header.
func readHead(r *bufio.Reader, res *http.Response, scratch *[]byte) error {
	*res = http.Response{Header: res.Header}
	clear(res.Header)
	line, err := r.ReadSlice('\n')
	*scratch = append((*scratch)[:0], line...)
	if !bytes.HasPrefix(line, []byte("HTTP/")) && err == nil {
		return malformed("status line", string(line)) // a blank line may never come
	}
	text, err := readLines(r, scratch)
	if err != nil {
		return err
	}
	first, fields := cutLine(text)
	proto, status, _ := strings.Cut(first, " ")
	status, _, _ = strings.Cut(strings.TrimLeft(status, " "), " ")
	code, err := strconv.ParseUint(status, 10, 16)
	major, minor, ok := http.ParseHTTPVersion(proto)
	if !ok || err != nil || len(status) != 3 {
		return malformed("status line", first)
	}
	res.StatusCode, res.ProtoMajor, res.ProtoMinor = int(code), major, minor
	return parseFields(fields, res.Header)
}

// readLines returns the text in scratch and what follows it, up to a blank line.
func readLines(r *bufio.Reader, scratch *[]byte) (string, error) {
	for {
		whole := len(*scratch) == 0 || (*scratch)[len(*scratch)-1] == '\n'
		line, err := r.ReadSlice('\n')
		switch {
		case err != nil && err != bufio.ErrBufferFull:
			return "", noEOF(err)
		case whole && (string(line) == "\r\n" || string(line) == "\n"):
			return string(*scratch), nil
		}
		*scratch = append(*scratch, line...)
	}
}

func cutLine(text string) (line, rest string) {
	line, rest, _ = strings.Cut(text, "\n")
	return strings.TrimSuffix(line, "\r"), rest
}

// parseFields adds fields to h. As RFC 9112 asks of a proxy in sections 5.1 and 5.2, it
// removes space before a colon, and joins folded lines.
func parseFields(text string, h http.Header) error {
	values := make([]string, 0, strings.Count(text, "\n"))
	for text != "" {
		var line string
		line, text = cutLine(text)
		if isFolded(text) {
			line, text = unfold(line, text)
		}
		name, value, found := strings.Cut(line, ":")
		name, value = strings.TrimRight(name, " \t"), strings.Trim(value, " \t")
		switch {
		case !found || isFolded(line) || !httpguts.ValidHeaderFieldValue(value):
			return malformed("field", line)
		case httpguts.ValidHeaderFieldName(name):
			name = textproto.CanonicalMIMEHeaderKey(name)
			if h[name] != nil {
				h[name] = append(h[name], value)
			} else {
				values = append(values, value)
				h[name] = slices.Clip(values[len(values)-1:])
			}
		case !httpguts.ValidHeaderFieldName(strings.ReplaceAll(name, " ", "")): // a name of several words is only left out
			return malformed("field", line)
		}
	}
	return nil
}

func isFolded(text string) bool { return text != "" && (text[0] == ' ' || text[0] == '\t') }

// unfold appends the lines that continue first.
func unfold(first, text string) (line, rest string) {
	parts := []string{strings.TrimRight(first, " \t")}
	for isFolded(text) {
		line, text = cutLine(text)
		parts = append(parts, strings.Trim(line, " \t"))
	}
	return strings.Join(parts, " "), text
}

func noEOF(err error) error {
	if err == io.EOF {
		return io.ErrUnexpectedEOF
	}
	return err
}

// A replyBody is a response body that owns its connection until it is closed.
type replyBody struct {
	conn      *conn
	res       *http.Response // gets the trailers
	remaining int64          // of the body or chunk; negative if it ends with the connection
	next      part           // follows those bytes
	keep      bool           // the backend expects another request
	last      bool           // it must not get one, whatever it expects

	pump *pump      // nil without an upload
	sent chan error // the pump's result
}

// A part is something in a body other than content.
type part int8

const (
	bodyEnd part = iota
	chunkSize
	chunkEnd
)

// frame finds out where the body of res ends (RFC 9112, section 6.3).
func (b *replyBody) frame(res *http.Response, method string) error {
	h := res.Header
	codings, modern := h["Transfer-Encoding"], res.ProtoAtLeast(1, 1)
	b.res = res
	b.keep = res.StatusCode >= http.StatusOK && !httpguts.HeaderValuesContainsToken(h["Connection"], "close") &&
		(modern || httpguts.HeaderValuesContainsToken(h["Connection"], "keep-alive"))
	length, err := declaredLength(h)
	if err != nil {
		return err
	}
	if codings != nil {
		if len(codings) > 1 || !strings.EqualFold(codings[0], "chunked") {
			return malformed("Transfer-Encoding", strings.Join(codings, ", "))
		}
		res.Trailer = announcedTrailer(h["Trailer"])
	}
	if pragma := h["Pragma"]; pragma != nil && pragma[0] == "no-cache" && h["Cache-Control"] == nil {
		h["Cache-Control"] = pragma[:1:1] // as an http.Transport does
	}
	switch {
	case method == http.MethodHead, !statusHasBody(res.StatusCode):
	case codings != nil:
		b.next, res.ContentLength = chunkSize, -1
		b.keep = b.keep && modern && length < 0 // the backend may have meant either
		delete(h, "Content-Length")
	default:
		b.remaining, res.ContentLength = length, length
	}
	return nil
}

func announcedTrailer(lists []string) (trailer http.Header) {
	for name := range lastToFirst(lists) {
		if trailer == nil {
			trailer = make(http.Header)
		}
		trailer[http.CanonicalHeaderKey(name)] = nil
	}
	return trailer
}

func (b *replyBody) done() bool { return b.remaining == 0 && b.next == bodyEnd }

// Read returns all that has arrived, even if it is several chunks.
func (b *replyBody) Read(p []byte) (n int, err error) {
	for err == nil && !b.done() && n < len(p) {
		if n > 0 && !b.arrived() {
			break // return what there is instead of waiting for more
		}
		if b.remaining == 0 {
			err = b.readChunkLine()
			continue
		}
		var read int
		read, err = b.readContent(p[n:])
		n += read
	}
	if err == nil && b.done() {
		err = io.EOF
	}
	return n, err
}

// arrived reports whether the next step can do without the socket.
func (b *replyBody) arrived() bool {
	buffered, _ := b.conn.reader.Peek(b.conn.reader.Buffered())
	if b.remaining == 0 {
		return bytes.IndexByte(buffered, '\n') >= 0
	}
	return len(buffered) > 0
}

func (b *replyBody) readContent(p []byte) (int, error) {
	if b.remaining < 0 {
		return b.conn.reader.Read(p)
	}
	n, err := b.conn.reader.Read(p[:min(int64(len(p)), b.remaining)])
	b.remaining -= int64(n)
	if b.remaining == 0 {
		return n, nil // TLS reports a close that follows at once
	}
	return n, noEOF(err)
}

func (b *replyBody) readChunkLine() error {
	raw, err := b.conn.reader.ReadSlice('\n')
	if err != nil {
		return noEOF(err)
	}
	line, ok := bytes.CutSuffix(raw, []byte("\r\n"))
	if b.next == chunkEnd {
		b.next = chunkSize
		if !ok || len(line) > 0 {
			return malformed("end of a chunk", string(raw))
		}
		return nil
	}
	digits, _, _ := bytes.Cut(line, []byte(";"))
	size, err := strconv.ParseUint(string(bytes.TrimRight(digits, " \t")), 16, 63)
	switch {
	case !ok || err != nil || bytes.IndexByte(line, '\r') >= 0:
		return malformed("chunk size", string(raw))
	case size > 0:
		b.remaining, b.next = int64(size), chunkEnd
		return nil
	}
	return b.readTrailer()
}

func (b *replyBody) readTrailer() error {
	b.conn.budget = maxResponseHeader
	text, err := readLines(b.conn.reader, new([]byte))
	if err == nil && text != "" {
		if b.res.Trailer == nil {
			b.res.Trailer = make(http.Header)
		}
		err = parseFields(text, b.res.Trailer)
	}
	if err == nil {
		b.next = bodyEnd
	}
	return err
}

func (b *replyBody) Close() error {
	reusable := b.keep && !b.last && b.done()
	if reusable {
		reusable = b.requestEnded()
	}
	b.conn.release(reusable)
	return nil
}

// requestEnded reports whether all of the request was written. A response can overtake
// the return of the last write, so that write is made to return now.
func (b *replyBody) requestEnded() bool {
	if b.pump == nil {
		return true
	}
	if !b.pump.ending.Load() {
		return false
	}
	if err := b.conn.SetWriteDeadline(longAgo); err != nil {
		return false
	}
	return <-b.sent == nil
}
