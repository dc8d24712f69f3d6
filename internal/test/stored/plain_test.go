package stored_test

// These types have no tags, so their keys are the names of their Go fields. People write their enumerations
// by name, and encoders by number.

import (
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
	Rewrite    []rewrite.Options
	Input      []rewrite.Input
	URL        []rewrite.URL
	Annotation []annotation.Options
	Route      []route.Options
	Split      []split.Options
	Buckets    []split.BucketOptions
	Nginx      []split.NginxOptions
	Index      []visibility.IndexOptions
}

func TestRoutes(t *testing.T) { checkPlain[[]route.Route[string]](t, "routes") }

func TestPools(t *testing.T) { checkPlain[[]split.Backend](t, "pools") }

func TestServices(t *testing.T) { checkPlain[[]visibility.Entry](t, "services") }

func TestOptions(t *testing.T) { checkPlain[options](t, "options") }

// A new Op needs no sample here, because the meanings of the actions have its name and its number.
func TestOps(t *testing.T) {
	stored.Open(t, "testdata/ops/*.json", fromJSON[[]rewrite.Op])
	stored.Open(t, "testdata/ops/*.yaml", fromYAML[[]rewrite.Op])
}

// checkPlain also requires the typed and the written samples to be complete on their own, so that each
// constant is there by name and by number.
func checkPlain[T any](t *testing.T, folder string) {
	checkFormat[T](t, folder, nil)
	for _, form := range []string{"typed", "written"} {
		t.Run(form+".json", func(t *testing.T) {
			values := stored.Open(t, "testdata/"+folder+"/*."+form+".json", fromJSON[T])
			stored.AssertComplete(t, values, nil)
		})
	}
}
