// Released answers stored requests with the loader and the handler of the commit that it
// is built in. Its tests compare the checkout with the newest release: its API, what its Examples
// print, what it answered, and how its lint exited. The file changes.txt lists what may differ.
//
//	released FOLDER < recording > recording
//
// A recording has a line for each request, which names a mode and a manifest in FOLDER:
//
//	compat shop.yaml POST http://shop.example/ Name:value 1024 => answer
//
// The headers and the size of the body are optional. The answers are replaced, and
// comments are kept. The script .ci/record builds this program in a released commit.
package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const arrow = " => "

// noTempDir is a TMPDIR as in a container with a read-only root.
const noTempDir = "/no-such-folder"

// repeats is how often each request is sent, so that its answer shows the weights.
const repeats = 10

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: released FOLDER < recording")
	}
	os.Setenv("TMPDIR", noTempDir)
	recording, err := io.ReadAll(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	for line := range strings.Lines(string(recording)) {
		if request, _, ok := cutRequest(line); ok {
			answer, err := replay(os.Args[1], request)
			if err != nil {
				log.Fatalf("%s: %v", request, err)
			}
			line = request + arrow + answer + "\n"
		}
		fmt.Print(line)
	}
}

// cutRequest splits a line of a recording, unless it is empty or a comment.
func cutRequest(line string) (request, answer string, ok bool) {
	request, answer, _ = strings.Cut(strings.TrimSpace(line), arrow)
	return request, answer, request != "" && request[0] != '#'
}

// replay returns the answer to a request, or how often each of several came.
func replay(folder, request string) (string, error) {
	words := strings.Fields(request)
	if len(words) < 4 || words[0] != "strict" && words[0] != "compat" {
		return "", fmt.Errorf("write strict or compat, a file, a method and a URL")
	}
	manifest, err := os.ReadFile(filepath.Join(folder, words[1]))
	if err != nil {
		return "", err
	}
	h, err := newHandler(manifest, words[0] == "compat", echo{})
	if err != nil {
		return "", err
	}
	counts := make(map[string]int)
	for range repeats {
		r, err := newRequest(words[2], words[3], words[4:])
		if err != nil {
			return "", err
		}
		counts[send(h, r)]++
	}
	answers := slices.Sorted(maps.Keys(counts))
	for i, answer := range answers {
		if counts[answer] < repeats {
			answers[i] = fmt.Sprintf("%d of %d: %s", counts[answer], repeats, answer)
		}
	}
	return strings.Join(answers, " | "), nil
}

func newRequest(method, target string, extras []string) (*http.Request, error) {
	u, err := url.Parse(target)
	if err != nil {
		return nil, err
	}
	header, body := make(http.Header), []byte(nil)
	for _, extra := range extras {
		if name, value, ok := strings.Cut(extra, ":"); ok {
			header.Add(name, value)
		} else if size, err := strconv.ParseUint(extra, 10, 26); err == nil {
			body = make([]byte, size)
		} else {
			return nil, fmt.Errorf("%q is neither Name:value nor a size below 64 MiB", extra)
		}
	}
	r := httptest.NewRequest(method, target, bytes.NewReader(body))
	r.Header, r.RequestURI, r.URL.Scheme, r.URL.Host = header, u.RequestURI(), "", ""
	return r, nil
}

// send describes the response to r. The words of an error page are no promise.
func send(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	answer := strconv.Itoa(w.Code) + describe(w.Header(), "Content-Length", "Content-Type", "X-Content-Type-Options")
	if w.Code == http.StatusOK {
		answer += " " + w.Body.String()
	}
	return answer
}

// echo is every backend. Its response tells what it has received.
type echo struct{}

func (echo) RoundTrip(r *http.Request) (*http.Response, error) {
	text := fmt.Sprintf("from %s for %s %s%s", r.URL.Host, r.Method, r.Host, r.URL.RequestURI())
	text += describe(r.Header, "User-Agent", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Port", "X-Forwarded-Proto", "X-Real-Ip")
	if r.Body != nil {
		defer r.Body.Close()
		if n, err := io.Copy(io.Discard, r.Body); err != nil {
			return nil, err
		} else if n > 0 {
			text += fmt.Sprintf(" with %d bytes", n)
		}
	}
	return &http.Response{
		StatusCode:    http.StatusOK,
		Header:        make(http.Header),
		Body:          io.NopCloser(strings.NewReader(text)),
		ContentLength: int64(len(text)),
		Request:       r,
	}, nil
}

// describe lists a header without the names that every message has.
func describe(header http.Header, usual ...string) (text string) {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		if len(header[name]) > 0 && !slices.Contains(usual, name) {
			text += fmt.Sprintf(" [%s: %s]", name, strings.Join(header[name], ", "))
		}
	}
	return text
}
