package guard

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads the users of basic authentication and checks their requests.

// maxPassword is the longest password that is hashed, since the time of some hashes
// is quadratic in it. htpasswd accepts no longer one.
const maxPassword = 256

type basic struct {
	*policy.BasicAuth
	verifier *verifier
	users    map[string]*account
	decoy    *account // makes an unknown name take as long as a known one
}

// An account is the password hash of a user.
type account struct {
	id      [sha256.Size]byte // of the hash
	matches func(password string) bool
}

var quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func (b *basic) check(r *http.Request) verdict {
	if name, password, ok := r.BasicAuth(); ok && len(password) <= maxPassword {
		switch ok, err := b.verifier.verify(r.Context(), cmp.Or(b.users[name], b.decoy), password); {
		case err != nil:
			return verdict{status: http.StatusServiceUnavailable, err: err}
		case ok && b.UserHeader != "":
			return verdict{identity: http.Header{http.CanonicalHeaderKey(b.UserHeader): {name}}}
		case ok:
			return verdict{}
		}
	}
	return verdict{status: http.StatusUnauthorized, response: http.Header{challengeHeader: {`Basic realm="` + quoter.Replace(b.Realm) + `"`}}}
}

func (g *Guard) newBasic(spec *policy.BasicAuth, c *ingress.Cluster) (*basic, error) {
	b := &basic{BasicAuth: spec, verifier: g.passwords, users: make(map[string]*account)}
	if err := g.readSecret(spec.Secret, c, func(data map[string][]byte) error { return b.readUsers(data, g.opts.ParseHash) }); err != nil {
		return nil, err
	}
	return b, nil
}

// readSecret passes the data of a Secret to read, and adds its name to an error.
func (g *Guard) readSecret(s policy.Secret, c *ingress.Cluster, read func(data map[string][]byte) error) error {
	data, err := g.secret(s, c)
	if err == nil {
		if err = read(data); err != nil && len(data) == 0 {
			err = &cause.Missing{Ref: cause.Ref{Kind: "Secret", Namespace: s.Namespace, Name: s.Name}, Err: err}
		}
	}
	if err != nil {
		return fmt.Errorf("the Secret %.128q: %w", s, err)
	}
	return nil
}

// secret returns the data of a Secret. Neither its errors nor those of readUsers quote
// the data, because more people can read a problem than a Secret.
func (g *Guard) secret(s policy.Secret, c *ingress.Cluster) (map[string][]byte, error) {
	if g.opts.Secret != nil {
		return g.opts.Secret(s.Namespace, s.Name), nil
	}
	if c == nil || c.Object == nil {
		return nil, nil
	}
	var object struct {
		Data       map[string][]byte
		StringData map[string]string
	}
	if text, ok := c.Object(ingress.ObjectRef{Kind: "Secret", Namespace: s.Namespace, Name: s.Name}); ok && json.Unmarshal(text, &object) != nil {
		return nil, errors.New("it is malformed: write base64 in data, or text in stringData")
	}
	data := maps.Collect(maps.All(object.Data))
	for key, text := range object.StringData {
		data[key] = []byte(text)
	}
	return data, nil
}

func (b *basic) readUsers(data map[string][]byte, parse func(string) (func(string) bool, error)) error {
	keys, key := slices.Sorted(maps.Keys(data)), b.Key
	if key == "*" && len(keys) == 1 {
		key = keys[0]
	}
	lines, unit := strings.Split(string(data[key]), "\n"), "line"
	switch {
	case len(keys) == 0:
		return errors.New("it does not exist or is empty: create it")
	case key == "*" && len(data["username"]) > 0 && len(data["password"]) > 0: // the type kubernetes.io/basic-auth
		lines, parse = []string{string(data["username"]) + ":" + sha1Hash(string(data["password"]))}, parseHash
	case key == "*":
		return errors.New("it has several keys: keep only the one with the output of htpasswd")
	case key == "":
		lines, unit = nil, "key"
		for _, name := range keys {
			lines = append(lines, name+":"+string(data[name]))
		}
	case !slices.Contains(keys, key):
		return fmt.Errorf("it has no key %q: put the output of htpasswd there", key)
	}
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, rest, _ := strings.Cut(line, ":")
		hash, _, _ := strings.Cut(rest, ":") // a comment may follow
		parse := parse
		switch password, plain := strings.CutPrefix(hash, "{PLAIN}"); {
		case b.Lenient && plain:
			hash, parse = sha1Hash(password), parseHash
		case b.Lenient && hash == "":
			hash, parse = sha1Hash(rand.Text()), parseHash // nobody knows this password
		}
		if name == "" || hash == "" {
			return fmt.Errorf("%s %d is not a user with a hashed password: generate it with htpasswd", unit, i+1)
		}
		matches, err := parse(hash)
		if err != nil {
			return fmt.Errorf("%s %d: %w", unit, i+1, err)
		}
		if b.users[name] == nil {
			b.users[name] = &account{sha256.Sum256([]byte(hash)), matches}
			b.decoy = &account{matches: func(password string) bool { matches(password); return false }}
		}
	}
	if len(b.users) == 0 {
		return errors.New("it has no users: add one with htpasswd")
	}
	return nil
}
