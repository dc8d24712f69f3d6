package stored_test

// The tags of these types give no names, so their keys are the names of their Go fields. People write their enumerations
// by name, and encoders by number.

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"testing"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

// options has the settings that a program can make a part of its own file.
type options struct {
	Rewrite    []rewrite.Options         `json:",case:ignore"`
	Input      []rewrite.Input           `json:",case:ignore"`
	URL        []rewrite.URL             `json:",case:ignore"`
	Annotation []annotation.Options      `json:",case:ignore"`
	Route      []route.Options           `json:",case:ignore"`
	Split      []split.Options           `json:",case:ignore"`
	Buckets    []split.BucketOptions     `json:",case:ignore"`
	Nginx      []split.NginxOptions      `json:",case:ignore"`
	Index      []visibility.IndexOptions `json:",case:ignore"`
}

func TestRoutes(t *testing.T) { checkPlain[[]route.Route[string]](t, "routes") }

func TestPools(t *testing.T) { checkPlain[[]split.Backend](t, "pools") }

func TestServices(t *testing.T) { checkPlain[[]visibility.Entry](t, "services") }

func TestOptions(t *testing.T) { checkPlain[options](t, "options") }

// A new Op needs no sample here, because the meanings of the actions have its name and its number.
func TestOps(t *testing.T) {
	openJSON[[]rewrite.Op](t, "testdata/ops/*.typed.json")
	// encoding/json writes a list of any kind of bytes in base64. Version 2 refuses that unless it is told.
	stored.Open(t, "testdata/ops/*.written.json", fromJSON[[]rewrite.Op])
	stored.Open(t, "testdata/ops/*.written.json", func(data []byte) (ops []rewrite.Op, err error) {
		err = jsonv2.Unmarshal(data, &ops, json.FormatBytesWithLegacySemantics(true))
		return ops, err
	})
	stored.Open(t, "testdata/ops/*.yaml", fromYAML[[]rewrite.Op])
}

// checkPlain also requires the typed and the written samples to be complete on their own, so that each
// constant is there by name and by number.
func checkPlain[T any](t *testing.T, folder string) {
	checkFormat[T](t, folder, nil)
	for _, form := range []string{"typed", "written"} {
		t.Run(form+".json", func(t *testing.T) {
			values := openJSON[T](t, "testdata/"+folder+"/*."+form+".json")
			stored.AssertComplete(t, values, nil)
		})
	}
}
