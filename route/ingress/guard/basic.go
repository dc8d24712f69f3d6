package guard

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/maphash"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file reads the users of basic authentication and checks their requests.

// maxPassword is the length of the longest password that is checked, since some hashes take
// time that is quadratic in the length. htpasswd does not accept longer passwords either.
const maxPassword = 256

// A basic checks requests against the users of one policy for basic authentication.
type basic struct {
	*policy.BasicAuth
	verifier *verifier
	*users
}

// users are the accounts in a Secret or an htpasswd file.
type users struct {
	// byName holds nil for a user who cannot log in because their line is unusable.
	byName map[string]*account
	// decoy stands in for unknown and locked-out users. It checks the password against a real
	// user's hash and then refuses, so that an unknown name takes as long as that user's.
	decoy *account
	// unusable says what is wrong with the first unusable line, or is nil.
	unusable error
}

// A userFormat says how to read users. For key and lenient, see policy.BasicAuth.
type userFormat struct {
	key       string
	lenient   bool
	wholeFile bool // the users come from Options.Users, not from a Secret
}

// An account is the password hash of a user.
type account struct {
	id      [sha256.Size]byte // a digest of the password hash, so it changes with the password
	matches func(password string) bool
}

var quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func (b *basic) check(r *http.Request) verdict {
	if name, password, ok := r.BasicAuth(); ok && len(password) <= maxPassword {
		switch ok, err := b.verifier.verify(r.Context(), cmp.Or(b.byName[name], b.decoy), password); {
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
	if spec.Users != "" {
		u, err := g.namedUsers(spec)
		return &basic{spec, g.passwords, u}, err
	}
	format := userFormat{key: spec.Key, lenient: spec.Lenient}
	u, err := readSecret(g, spec.Secret, c, format, func(data map[string][]byte) (users, error) { return format.read(data, g.opts.ParseHash) })
	return &basic{spec, g.passwords, u}, err
}

// namedUsers returns the users that Options.Users has for a login.
func (g *Guard) namedUsers(spec *policy.BasicAuth) (*users, error) {
	var file []byte
	if g.opts.Users != nil {
		file = g.opts.Users(spec.Users)
	}
	if file == nil {
		return nil, fmt.Errorf("there are no users under the name %.64q: give the proxy an htpasswd file under that name", spec.Users)
	}
	format := userFormat{lenient: spec.Lenient, wholeFile: true}
	p := g.secrets.parseOnce(secretKey{maphash.Bytes(g.secrets.seed, file), format}, func() (p parsed[users]) {
		p.value, p.err = format.readLines(splitLines(file), "line", g.opts.ParseHash)
		return p
	})
	if p.err != nil {
		return nil, fmt.Errorf("%s: %w", sourceOf(spec), p.err)
	}
	return &p.value, nil
}

// sourceOf says where the users of a login come from.
func sourceOf(spec *policy.BasicAuth) string {
	if spec.Users != "" {
		return fmt.Sprintf("the htpasswd file of %.64q", spec.Users)
	}
	return fmt.Sprintf("the Secret %.128q", spec.Secret)
}

// warning returns an error if some users cannot log in. b may be nil.
func (b *basic) warning() error {
	if b == nil || b.unusable == nil {
		return nil
	}
	return &cause.Partial{Err: fmt.Errorf("%s: %w; the users of the other lines can log in", sourceOf(b.BasicAuth), b.unusable)}
}

type hashParser = func(hash string) (matches func(password string) bool, err error)

func (f userFormat) read(data map[string][]byte, parse hashParser) (u users, err error) {
	keys, key := slices.Sorted(maps.Keys(data)), f.key
	if key == "*" && len(keys) == 1 {
		key = keys[0]
	}
	lines, unit := splitLines(data[key]), "line"
	switch {
	case len(keys) == 0:
		return u, errors.New("it does not exist or is empty: create it")
	case key == "*" && len(data["username"]) > 0 && len(data["password"]) > 0: // the type kubernetes.io/basic-auth
		lines, parse = []string{string(data["username"]) + ":" + sha1Hash(string(data["password"]))}, parseHash
	case key == "*":
		return u, errors.New("it has several keys: keep only the one with the output of htpasswd")
	case key == "":
		lines, unit = nil, "key"
		for _, name := range keys {
			lines = append(lines, name+":"+string(data[name]))
		}
	case !slices.Contains(keys, key):
		return u, fmt.Errorf("it has no key %q: put the output of htpasswd there", key)
	}
	return f.readLines(lines, unit, parse)
}

func splitLines(file []byte) []string {
	return strings.Split(strings.TrimPrefix(string(file), "\uFEFF"), "\n")
}

// readLines reads the lines of an htpasswd file. unit is what an error calls one of them.
func (f userFormat) readLines(lines []string, unit string, parse hashParser) (u users, err error) {
	u.byName = make(map[string]*account)
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		name, a, err := f.readLine(line, parse)
		if err != nil && u.unusable == nil {
			u.unusable = fmt.Errorf("%s %d: %w", unit, i+1, err)
		}
		if _, repeated := u.byName[name]; repeated { // the first line counts, even if it locks the user out
			continue
		}
		u.byName[name] = a
		if a != nil {
			u.decoy = &account{matches: func(password string) bool { a.matches(password); return false }}
		}
	}
	if u.decoy == nil {
		return u, cmp.Or(u.unusable, errors.New("it has no users: add one with htpasswd"))
	}
	return u, nil
}

func (f userFormat) readLine(line string, parse hashParser) (name string, a *account, err error) {
	name, rest, _ := strings.Cut(line, ":")
	hash, _, _ := strings.Cut(rest, ":") // a comment may follow
	switch password, plain := strings.CutPrefix(hash, "{PLAIN}"); {
	case f.lenient && plain:
		hash, parse = sha1Hash(password), parseHash
	case f.lenient && hash == "":
		hash, parse = sha1Hash(rand.Text()), parseHash // nobody knows this password
	}
	if name == "" || hash == "" {
		return name, nil, errors.New("it is not a user with a hashed password: generate it with htpasswd")
	}
	matches, err := parse(hash)
	if err != nil {
		return name, nil, err
	}
	return name, &account{sha256.Sum256([]byte(hash)), matches}, nil
}
