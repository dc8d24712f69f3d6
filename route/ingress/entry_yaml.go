package ingress

// The YAML of an Entry, which is its JSON form.

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/policy"
)

type policyJSON struct {
	Handled           bool                     `json:"handled"`
	Access            policy.Access            `json:"access"`
	ClientCertificate policy.ClientCertificate `json:"client_certificate"`
	HeaderBlock       policy.HeaderBlock       `json:"header_block"`
	RateLimit         policy.RateLimit         `json:"rate_limit"`
	ConnectionLimit   policy.ConnectionLimit   `json:"connection_limit"`
	Opaque            policy.Opaque            `json:"opaque"`
}

var entryForms = yamlread.Forms{
	reflect.TypeFor[Retry]():         reflect.TypeFor[retryJSON](),
	reflect.TypeFor[Affinity]():      reflect.TypeFor[affinityJSON](),
	reflect.TypeFor[policy.Policy](): reflect.TypeFor[policyJSON](),
}

var entryOutline = &yamlread.Outline{Form: reflect.TypeFor[entryJSON](), EncoderKey: "pattern"}

// UnmarshalYAML reads the form of [Entry.UnmarshalJSON] with a library such as
// go.yaml.in/yaml/v3, as [rewrite.Rule.UnmarshalYAML] describes:
//
//	host: shop.example
//	path: /api
//	strip_prefix: /api
//	upstream: 127.0.0.1:9001
//
// It also reads what such a library writes, which has the names of the Go fields in lower
// case, unless the entry has policies. An error names the line and the key, and leaves e unchanged.
//
// Read the [advice on YAML] before you embed an Entry in a struct.
//
// [advice on YAML]: https://github.com/readdress/readdress/blob/main/docs/gateway/entries.md#entries-in-your-own-configuration
func (e *Entry) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, entryOutline)
	if err != nil {
		return err
	}
	err = n.Decode(entryOutline.Form, entryForms, e.readJSON)
	if err == nil {
		return nil
	}
	type fields Entry // without this method
	if errors.Is(err, jsonread.ErrUnknownField) && n.Fits(reflect.TypeFor[fields](), n.NamingOf(unmarshal)) {
		plain := fields(*e)
		fault := unmarshal(&plain)
		if fault == nil {
			*e = Entry(plain)
			e.Role = cmp.Or(e.Role, e.storedRole())
			return nil
		}
	}
	if key, ok := yamlread.UnknownKey(err); ok && !isOwnKey(key) {
		err = n.AdviseEmbedder(err, "ingress.Entry")
	}
	return fmt.Errorf("entry: %w", err)
}

// isOwnKey reports whether key is a misspelt one of an entry, or belongs in one of its usual parts.
func isOwnKey(key string) bool {
	var nested []string
	for _, part := range []any{conditionsJSON{}, backendEntry{}, redirectJSON{}, rewrite.Rule{}} {
		nested = append(nested, jsonread.FieldNames(reflect.TypeOf(part))...)
	}
	isNested := slices.ContainsFunc(nested, func(name string) bool { return strings.EqualFold(name, key) })
	isAction := new(rewrite.Op).UnmarshalText([]byte(key)) == nil
	return isNested || isAction || names.Nearest(key, jsonread.FieldNames(reflect.TypeFor[entryJSON]())) != ""
}
