package split

// This file writes weighted backends as split_clients blocks for nginx.

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// An NginxRule is a route rule for [AppendNginx].
type NginxRule struct {
	Namespace, Route string
	Rule             int
	Backends         []Backend // each Name is an nginx upstream
}

// Names selects how [AppendNginx] names the variables of nginx's split_clients blocks.
type Names int8

const (
	// Injective names are legal and distinct for all namespaces, routes and
	// rules, whatever characters they have.
	Injective Names = iota
	// NKG names are namespace_route_ruleN, with "-" replaced by "_". Colliding or
	// invalid names are errors.
	//
	// They follow the description of the pull request that brought weights to
	// nginx-kubernetes-gateway, which is now NGINX Gateway Fabric. That controller
	// itself writes other names, so these cannot refer to its variables.
	NKG
)

// Rows selects how [AppendNginx] writes the rows of a split_clients block of nginx.
type Rows int8

const (
	// Star makes the last row of a split_clients block "*", with its share in a comment,
	// so that every key has a row in nginx before 1.31.2 too.
	Star Rows = iota
	// Percent writes every row of the block as a number.
	Percent
)

// NginxOptions configures [AppendNginx]. A nil or zero value uses the defaults.
type NginxOptions struct {
	Names   Names  `json:",case:ignore"`
	Rows    Rows   `json:",case:ignore"`
	Invalid string `json:",case:ignore"` // upstream that answers 500; default invalid_backend_ref
	Key     string `json:",case:ignore"` // value to hash; default $request_id
}

var (
	// ErrNginxName: a name is not valid in an nginx configuration.
	ErrNginxName = errors.New("split: invalid nginx name")
	// ErrNginxCollision: two rules would set the same variable.
	ErrNginxCollision = errors.New("split: two rules with the same variable")
)

const (
	upstreamAdvice = "write the name of an upstream, using letters, digits and _.:/@-"
	keyAdvice      = "write variables without braces or spaces; if the key has other text, put that text first, as in AAA$remote_addr, " +
		"because text after a variable can become part of its name; moving text changes which clients get which backend"
)

// AppendNginx appends a split_clients block for every rule with two or more
// backends. It also returns each rule's proxy target: the block's $variable,
// the name of the only backend, or NginxOptions.Invalid if there is no usable
// one.
//
// The blocks belong in nginx's http section, and a target in the proxy_pass of its route's location. The names of the
// backends are those of your upstream blocks. Also define the upstream of NginxOptions.Invalid, and let it answer 500.
//
// nginx chooses anew for each request, unless NginxOptions.Key identifies the user. All requests with an empty key go to one
// backend, so use the key $user, and define it with map $cookie_id $user { "" $request_id; default $cookie_id; }.
//
// Shares are computed by [Percentages]. Rows of 0.00%, which nginx rejects, are
// commented out. An invalid backend's share goes to the invalid target, as does
// everything if all weights are 0.
//
// The errors are [*WeightError], [ErrNginxName] and [ErrNginxCollision], and
// leave dst unchanged. Backend names and options may contain letters, digits
// and _ . : / @ -, and the key may also contain $. nginx ends the name of a variable
// at a hyphen or a dot, so keys such as $http_x-user-id and $cookie_connect.sid are refused.
//
// If you set a key such as $cookie_id, all blocks with that key divide the users in the same way, so
// their canaries share their users. To avoid that, write each rule with a call of its own, and put
// another text in front of its key, as in checkout$cookie_id. You then have to check yourself that no
// two calls return the same variable, because nginx would use only its last block, without an error.
//
// Variable names over 46 bytes need a variables_hash_bucket_size above the
// default of 64.
func AppendNginx(dst []byte, rules []NginxRule, opts *NginxOptions) (config []byte, targets []string, err error) {
	var o NginxOptions
	if opts != nil {
		o = *opts
	}
	if o.Invalid == "" {
		o.Invalid = "invalid_backend_ref"
	}
	if o.Key == "" {
		o.Key = "$request_id"
	}
	if o.Names != Injective && o.Names != NKG || o.Rows != Star && o.Rows != Percent {
		return dst, nil, fmt.Errorf("split: invalid NginxOptions: Names %d, Rows %d: use Injective or NKG, and Star or Percent", o.Names, o.Rows)
	}
	if !isNginxWord(o.Invalid, "") {
		return dst, nil, fmt.Errorf("%w: invalid target %q: %s", ErrNginxName, o.Invalid, upstreamAdvice)
	}
	if cutsName(o.Key) {
		return dst, nil, fmt.Errorf(`%w: key %q: a variable's name ends at a hyphen or a dot, so write the header X-User as $http_x_user, `+
			"take such a cookie from $http_cookie with a map, and put any other text before the variable", ErrNginxName, o.Key)
	}
	if !isNginxWord(o.Key, "$") || !validVariableRefs(o.Key) {
		return dst, nil, fmt.Errorf("%w: key %q: %s", ErrNginxName, o.Key, keyAdvice)
	}
	out := dst
	targets = make([]string, len(rules))
	owner := make(map[string]int, len(rules))
	for i, r := range rules {
		if err := checkNginxBackends(r.Backends); err != nil {
			return dst, nil, fmt.Errorf("rule %d: %w", i, err)
		}
		if len(r.Backends) < 2 {
			targets[i] = o.Invalid
			for _, b := range r.Backends {
				targets[i] = soleTarget(b, &o)
			}
			continue
		}
		name, err := r.variable(o.Names)
		if err != nil {
			return dst, nil, fmt.Errorf("rule %d: %w", i, err)
		}
		// Variable names are case-insensitive in nginx.
		folded := strings.ToLower(name)
		if first, ok := owner[folded]; ok {
			return dst, nil, fmt.Errorf("%w: %d and %d, $%s: give each rule its own Namespace, Route or Rule, and use Injective names", ErrNginxCollision, first, i, name)
		}
		owner[folded] = i
		targets[i] = "$" + name
		out = appendBlock(out, name, r.Backends, &o)
	}
	return out, targets, nil
}

func checkNginxBackends(backends []Backend) error {
	for i, b := range backends {
		if b.Weight > MaxWeight {
			return &WeightError{i, b.Name, b.Weight}
		}
		if !b.Invalid && !isNginxWord(b.Name, "") {
			return fmt.Errorf("%w: backend %d, %q: %s", ErrNginxName, i, b.Name, upstreamAdvice)
		}
	}
	return nil
}

// isNginxWord reports whether s can be written in an nginx configuration
// without quotes or escapes. extra lists further bytes to allow.
func isNginxWord(s, extra string) bool {
	for _, c := range []byte(s) {
		if !isAlnum(c) && !strings.ContainsRune("_.:/@-", rune(c)) && !strings.ContainsRune(extra, rune(c)) {
			return false
		}
	}
	return s != ""
}

// cutsName reports whether key has a variable such as $http_x-user. nginx reads that as the header X
// and the text "-user", which is the same for all clients.
func cutsName(key string) bool {
	for _, variable := range strings.Split(key, "$")[1:] {
		kind, _, _ := strings.Cut(strings.ToLower(variable), "_")
		isNamedByUser := kind == "http" || kind == "cookie" || kind == "arg"
		after := strings.TrimLeftFunc(variable, func(r rune) bool { return r == '_' || isAlnum(byte(r)) })
		behindMarks := strings.TrimLeft(after, "-.")
		if isNamedByUser && behindMarks != after && behindMarks != "" && isAlnum(behindMarks[0]) {
			return true
		}
	}
	return false
}

// validVariableRefs reports whether every dollar sign in s is followed by a
// variable name.
func validVariableRefs(s string) bool {
	for i := range len(s) {
		if s[i] == '$' && (i+1 == len(s) || !isAlnum(s[i+1]) && s[i+1] != '_') {
			return false
		}
	}
	return true
}

func isAlnum(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9'
}

// soleTarget returns the proxy target for a rule whose only backend is b.
func soleTarget(b Backend, o *NginxOptions) string {
	if b.Invalid || b.Weight == 0 {
		return o.Invalid
	}
	return b.Name
}

// variable returns the name of the rule's variable, without the dollar sign.
func (r *NginxRule) variable(names Names) (string, error) {
	if names == NKG {
		name := strings.ReplaceAll(r.Namespace+"_"+r.Route+"_rule"+strconv.Itoa(r.Rule), "-", "_")
		for _, c := range []byte(name) {
			if !isAlnum(c) && c != '_' {
				return "", fmt.Errorf("%w: variable $%s: use Injective names", ErrNginxName, name)
			}
		}
		if '0' <= name[0] && name[0] <= '9' {
			return "", fmt.Errorf("%w: variable $%s would be read as a regular expression capture: use Injective names", ErrNginxName, name)
		}
		return name, nil
	}
	name := appendEscaped([]byte("split_"), r.Namespace)
	name = appendEscaped(append(name, "_route_"...), r.Route)
	name = append(name, "_rule_"...)
	return string(appendEscaped(name, strconv.Itoa(r.Rule))), nil
}

// appendEscaped appends a reversible encoding of s for a variable name.
// Lower-case letters and digits are kept, a hyphen becomes two underscores, and
// any other byte becomes an underscore and two hexadecimal digits. No escape
// begins with "_r", so the separators _route_ and _rule_ stay unambiguous.
func appendEscaped(dst []byte, s string) []byte {
	const hex = "0123456789abcdef"
	for _, c := range []byte(s) {
		switch {
		case 'a' <= c && c <= 'z' || '0' <= c && c <= '9':
			dst = append(dst, c)
		case c == '-':
			dst = append(dst, "__"...)
		default:
			dst = append(dst, '_', hex[c>>4], hex[c&15])
		}
	}
	return dst
}

// appendBlock appends the split_clients block that sets the variable name.
func appendBlock(dst []byte, name string, backends []Backend, o *NginxOptions) []byte {
	dst = append(dst, "split_clients "+o.Key+" $"+name+" {\n"...)
	weights := make([]uint32, len(backends))
	for i, b := range backends {
		weights[i] = b.Weight
	}
	shares := Percentages(weights)
	last := -1
	for i, share := range shares {
		if share > 0 {
			last = i
		}
	}
	if last < 0 {
		dst = append(dst, "    100.00% "+o.Invalid+";\n"...)
		return append(dst, "}\n"...)
	}
	for i, b := range backends {
		value := b.Name
		if b.Invalid {
			value = o.Invalid
		}
		percent := fmt.Sprintf("%d.%02d%%", shares[i]/100, shares[i]%100)
		switch {
		case shares[i] == 0:
			dst = append(dst, "    # "+percent+" "+value+";\n"...)
		case i == last && o.Rows == Star:
			dst = append(dst, "    * "+value+"; # "+percent+"\n"...)
		default:
			dst = append(dst, "    "+percent+" "+value+";\n"...)
		}
	}
	return append(dst, "}\n"...)
}
