package stored_test

// The keys of an entry are those of unexported structs. route/ingress/stored_keys_test.go checks that each of
// them is in a sample, even if it fills the same field as another key.

import (
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/policy"
)

const (
	isNeverStored = "it is a part of the running program"
	isAnyText     = "the reader keeps any text, and does not look it up"
)

var notInEntries = stored.Exempt{"rewrite.Rule": hasOwnSamples, "policy.Policy.Enforcer": isNeverStored, "ingress.Code": isAnyText}

func TestEntriesInJSON(t *testing.T) {
	lists := openJSON[[]ingress.Entry](t, "testdata/entries/*.json")
	stored.AssertComplete(t, lists, notInEntries)
}

func TestEntriesInYAML(t *testing.T) {
	lists := stored.Open(t, "testdata/entries/*.yaml", fromYAML[[]ingress.Entry])
	stored.AssertComplete(t, lists, notInEntries)
}

// A YAML library writes the names of the Go fields, so these are stored words too.
func TestEntriesAsAYAMLLibraryWritesThem(t *testing.T) {
	const notRead = "Entry.UnmarshalYAML says that it does not read this form for an entry with policies"
	exempt := stored.Exempt{
		"rewrite.Rule":                    hasOwnSamples,
		"ingress.Code":                    isAnyText,
		"ingress.Entry.Policies":          notRead,
		"ingress.Backend.AwaitsEnforcers": notRead,
	}
	lists := stored.Open(t, "testdata/entries/*.written*.yaml", fromYAMLLibrary[[]ingress.Entry])
	stored.AssertComplete(t, lists, exempt)
	assertReopens(t, lists, yaml.Marshal, fromYAML[[]ingress.Entry])
}

// Entry.MarshalJSON fills in the scheme and leaves out origins, so only what it has written comes back unchanged.
func TestEntriesAreWrittenAsTheyAreRead(t *testing.T) {
	lists := openJSON[[]ingress.Entry](t, "testdata/entries/*.written*.json")
	assertReopensAsJSON(t, lists)
}

// partsOfEntries has the types for which encoding/json writes the names of the Go fields if they are outside an Entry.
type partsOfEntries struct {
	Sources   []ingress.Source
	Backends  []ingress.Backend
	Redirects []ingress.Redirect
}

func TestPartsOfEntries(t *testing.T) {
	checkJSON[partsOfEntries](t, "parts", stored.Exempt{"rewrite.Rule": hasOwnSamples})
}

func TestPolicies(t *testing.T) {
	checkJSON[policy.List](t, "policies", stored.Exempt{"policy.Policy.Enforcer": isNeverStored})
}

func TestRewriteDataOfBFE(t *testing.T) {
	type file struct {
		Entries  []ingress.Entry
		Problems []ingress.Code
	}
	stored.Open(t, "testdata/bfe/*.data", func(data []byte) (read file, _ error) {
		entries, problems := bfe.Read(data, nil)
		read.Entries = entries
		for _, problem := range problems {
			read.Problems = append(read.Problems, problem.Code)
		}
		return read, nil
	})
}
