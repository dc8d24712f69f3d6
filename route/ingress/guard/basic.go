package guard

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// maxPassword is the longest password that is hashed, since the time of some hashes
// is quadratic in it. htpasswd accepts no longer one.
const maxPassword = 256

// basic is HTTP basic authentication.
type basic struct {
	*users
	challenge string
}

// users are the accounts of one Secret.
type users struct {
	byName map[string]func(password string) bool
	decoy  func(password string) bool // makes an unknown name take as long as a known one
}

func (b *basic) check(r *http.Request) verdict {
	if name, password, ok := r.BasicAuth(); ok && len(password) <= maxPassword {
		if matches := b.byName[name]; matches == nil {
			b.decoy(password)
		} else if matches(password) {
			return verdict{}
		}
	}
	return verdict{status: http.StatusUnauthorized, challenge: []string{b.challenge}}
}

var quoter = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

func (o *object) readBasic() {
	names, enable := o.names, o.get(o.names.secret)
	if names.basicType != "" {
		enable = o.get("auth-type")
	}
	if !enable.Set {
		return
	}
	kind, secret, realm := o.take("auth-type"), o.take(names.secret), o.take(names.realm)
	key := secretKey{o.Source.Namespace, strings.TrimPrefix(secret.Text, o.Source.Namespace+"/"), names.usersKey}
	if names.Controller == dialect.IngressNginx {
		o.policy.withheld = append(o.policy.withheld, "Authorization")
		if format := o.take("auth-secret-type"); format.Text == "auth-map" {
			key.file = ""
		} else if format.Set && format.Text != "auth-file" {
			o.refuse(format.Origin(), "%.64q is not a valid format: write auth-file or auth-map", format.Text)
		}
	}
	switch want := cmp.Or(names.basicType, "basic"); {
	case o.reader.Secret == nil || o.reader.ParseHash == nil:
		o.refuse(enable.Origin(), "basic authentication is not enabled in this proxy: set Options.Secret and Options.ParseHash")
	case kind.Set && kind.Text != want:
		o.refuse(kind.Origin(), "%.64q is unsupported: write %s", kind.Text, want)
	case !secret.Set:
		o.refuse(enable.Origin(), "there are no users: name their Secret in %s", names.secret)
	case strings.Contains(key.name, "/"):
		o.refuse(secret.Origin(), "%.128q is in another namespace: copy the Secret to %s", secret.Text, key.namespace)
	case strings.ContainsFunc(realm.Text, dialect.IsControl):
		o.refuse(realm.Origin(), "the realm has a control character: write one line of text")
	case o.get("mergeable-ingress-type").Text == "master":
		o.refuse(secret.Origin(), "basic authentication is unsupported on a master: move it to each minion")
	default:
		accounts, err := o.reader.usersOf(key)
		if err != nil {
			o.refuse(secret.Origin(), "Secret %.128q: %v", key.name, err)
			return
		}
		o.policy.basic = &basic{accounts, `Basic realm="` + quoter.Replace(cmp.Or(realm.Text, names.defaultRealm)) + `"`}
	}
}

// A secretKey names an htpasswd file in a Secret. Without a file, each key of the
// Secret is a user.
type secretKey struct{ namespace, name, file string }

type parsedUsers struct {
	users *users
	err   error
}

// usersOf parses a Secret once, however many Ingresses name it.
func (r *reader) usersOf(key secretKey) (*users, error) {
	parsed, ok := r.users[key]
	if !ok {
		parsed.users, parsed.err = r.parseUsers(r.Secret(key.namespace, key.name), key.file)
		r.users[key] = parsed
	}
	return parsed.users, parsed.err
}

// parseUsers never quotes data in its errors, which more people can read than the Secret.
func (r *reader) parseUsers(data map[string][]byte, file string) (*users, error) {
	lines, unit := strings.Split(string(data[file]), "\n"), "line"
	switch _, hasFile := data[file]; {
	case data == nil:
		return nil, errors.New("it does not exist or is empty: create it in the namespace of the Ingress")
	case file == "":
		lines, unit = nil, "key"
		for _, name := range slices.Sorted(maps.Keys(data)) {
			lines = append(lines, name+":"+string(data[name]))
		}
	case !hasFile:
		return nil, fmt.Errorf("it has no key %q: put the output of htpasswd there", file)
	}
	u := &users{byName: make(map[string]func(string) bool)}
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, rest, _ := strings.Cut(line, ":")
		hash, _, _ := strings.Cut(rest, ":") // a comment may follow
		if name == "" || hash == "" {
			return nil, fmt.Errorf("%s %d is not a user with a hashed password: generate it with htpasswd", unit, i+1)
		}
		matches, err := r.ParseHash(hash)
		if err != nil {
			return nil, fmt.Errorf("%s %d: %w", unit, i+1, err)
		}
		if u.byName[name] == nil {
			u.byName[name], u.decoy = matches, matches
		}
	}
	if len(u.byName) == 0 {
		return nil, errors.New("it has no users: add one with htpasswd")
	}
	return u, nil
}
