package sitehttp

// This file has the rules about a response that do not depend on how it has arrived. Every
// response passes them once, whether it comes in HTTP/1, in HTTP/2 or from Options.Transport.

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// A framing says what follows the head of a response.
type framing struct {
	hasBody bool
	// length is what Content-Length says, or -1. In answer to HEAD, it describes a body that is not sent.
	length int64
	// streams is set if nothing tells how long the body will be, so that its first piece may be far off.
	streams bool
	// trailers are the announced names, in order. The backend need not send them, and may send others.
	trailers []string
}

// normalize returns the framing of a response to a request with the given method, or an error
// if the response cannot be relayed.
func normalize(method string, res *http.Response) (framing, error) {
	status := res.StatusCode
	if status == http.StatusSwitchingProtocols {
		return framing{length: -1}, nil
	}
	if status < http.StatusOK || status > 999 {
		return framing{}, malformed("status", strconv.Itoa(status))
	}
	length, err := declaredLength(res.Header)
	if err != nil {
		return framing{}, err
	}
	if !statusHasBody(status) {
		// A 304 may state the length of what the client has cached, but some HTTP/2
		// clients would miss those bytes.
		return framing{length: -1}, nil
	}
	if method == http.MethodHead {
		return framing{length: length}, nil
	}
	f := framing{hasBody: true, length: length, streams: length < 0 && res.ContentLength < 0}
	for name := range res.Trailer {
		if mayBeTrailer(name) {
			f.trailers = append(f.trailers, name)
		}
	}
	slices.Sort(f.trailers)
	return f, nil
}

// statusHasBody reports whether a final response can have a body, whatever its headers say
// (RFC 9110, section 6.4.1).
func statusHasBody(status int) bool {
	return status != http.StatusNoContent && status != http.StatusNotModified
}

// declaredLength returns the Content-Length in h, or -1 if there is none. It removes repetitions.
func declaredLength(h http.Header) (int64, error) {
	lengths := h["Content-Length"]
	if len(lengths) == 0 {
		return -1, nil
	}
	n, err := strconv.ParseUint(lengths[0], 10, 63)
	differs := func(length string) bool { return length != lengths[0] }
	if err != nil || slices.ContainsFunc(lengths, differs) {
		return 0, malformed("Content-Length", strings.Join(lengths, ", "))
	}
	if len(lengths) > 1 {
		h["Content-Length"] = lengths[:1]
	}
	return int64(n), nil
}

// mayBeTrailer reports whether a field can follow the body. Those that frame, route or describe
// a message cannot (RFC 9110, section 6.5.1).
func mayBeTrailer(name string) bool {
	return httpguts.ValidHeaderFieldName(name) && httpguts.ValidTrailerHeader(name) && !isHopByHop(name)
}

// forClient returns the framing as far as the protocol of a client can express it.
func (f framing) forClient(r *http.Request) framing {
	switch {
	case !r.ProtoAtLeast(1, 1):
		f.trailers = nil
	case len(f.trailers) > 0:
		f.length = -1 // HTTP/1.1 needs chunks for trailers, and curl stops at the length in HTTP/2
	}
	return f
}

// announce makes the headers in h agree with the framing.
func (f framing) announce(h http.Header) {
	if f.length < 0 {
		delete(h, "Content-Length")
	}
	if len(f.trailers) > 0 {
		h.Set("Trailer", strings.Join(f.trailers, ", "))
	}
}

// addTrailers hands the trailers that the backend has sent to the server, which takes them
// from the response's header map.
func (f framing) addTrailers(h, sent http.Header) {
	// A header of the same name would be sent again. And an HTTP/2 server that finds a name
	// without a value never ends the stream.
	for _, name := range f.trailers {
		delete(h, name)
	}
	for name, values := range sent {
		if len(values) == 0 || !mayBeTrailer(name) {
			continue
		}
		_, announced := slices.BinarySearch(f.trailers, name)
		if !announced {
			name = http.TrailerPrefix + name
		}
		h[name] = values
	}
}
