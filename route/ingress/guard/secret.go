package guard

// This file reads Secrets. Each is parsed and held once, however many policies name it.

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"runtime"
	"sync"
	"weak"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// secrets remembers each parsed Secret for as long as some route uses it, so that neither another
// policy nor a reload has to parse it again.
type secrets struct {
	seed   maphash.Seed
	parsed sync.Map // from secretKey to weak.Pointer[parsed[T]]
}

type secretKey struct {
	content uint64 // a hash of the Secret, so that the key holds no password
	format  any    // a comparable value with all else that the result of parsing depends on
}

// A parsed is the result of parsing a Secret. It stays in secrets as long as there is a pointer
// to it or to its value.
type parsed[T any] struct {
	value   T
	err     error
	missing bool
}

// readSecret returns what parse makes of the data of a Secret, and adds the Secret's name to any
// error. For format, see secretKey. The errors of parse must not quote the data: each is reported
// as an ingress.Problem, which more people can read than the Secret.
func readSecret[T any](
	g *Guard, s policy.Secret, c *ingress.Cluster,
	format any, parse func(data map[string][]byte) (T, error),
) (*T, error) {
	content, read := g.findSecret(s, c)
	p := g.secrets.parseOnce(secretKey{content, format}, func() (p parsed[T]) {
		data, err := read()
		p.err = err
		if err == nil {
			p.value, p.err = parse(data)
			p.missing = len(data) == 0
		}
		return p
	})
	err := p.err
	if err == nil {
		return &p.value, nil
	}
	if p.missing {
		err = &cause.Missing{Ref: cause.Ref{Kind: "Secret", Namespace: s.Namespace, Name: s.Name}, Err: err}
	}
	return nil, fmt.Errorf("the Secret %.128q: %w", s, err)
}

// parseOnce returns what s remembers under key, or else the result of parse.
func (s *secrets) parseOnce[T any](key secretKey, parse func() parsed[T]) *parsed[T] {
	if known, ok := s.parsed.Load(key); ok {
		if p := known.(weak.Pointer[parsed[T]]).Value(); p != nil {
			return p
		}
	}
	p := new(parse())
	all, pointer := &s.parsed, weak.Make(p)
	all.Store(key, pointer)
	runtime.AddCleanup(p, func(key secretKey) { all.CompareAndDelete(key, pointer) }, key)
	return p
}

// findSecret returns a hash of a Secret, and a function that decodes it.
func (g *Guard) findSecret(s policy.Secret, c *ingress.Cluster) (content uint64, read func() (map[string][]byte, error)) {
	seed := g.secrets.seed
	if g.opts.Secret != nil {
		data := g.opts.Secret(s.Namespace, s.Name)
		for key, value := range data {
			content += maphash.Comparable(seed, [2]uint64{maphash.String(seed, key), maphash.Bytes(seed, value)})
		}
		return content, func() (map[string][]byte, error) { return data, nil }
	}
	if c != nil && c.Object != nil {
		if text, ok := c.Object(ingress.ObjectRef{Kind: "Secret", Namespace: s.Namespace, Name: s.Name}); ok {
			return maphash.Bytes(seed, text), func() (map[string][]byte, error) { return decodeSecret(text) }
		}
	}
	return 0, func() (map[string][]byte, error) { return nil, nil }
}

func decodeSecret(text []byte) (map[string][]byte, error) {
	var object struct {
		Data       map[string][]byte
		StringData map[string]string
	}
	if json.Unmarshal(text, &object) != nil {
		return nil, errors.New("it is malformed: write base64 in data, or text in stringData")
	}
	data := maps.Collect(maps.All(object.Data))
	for key, text := range object.StringData {
		data[key] = []byte(text)
	}
	return data, nil
}
