package survey_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func TestRecordOfAFolder(t *testing.T) {
	const (
		service = "apiVersion: v1\nkind: Service\nmetadata: {name: web, namespace: shop}"
		broken  = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: twice}\ndata: {a: b, a: c}"
		aliased = "apiVersion: v1\nkind: Secret\nmetadata: {name: &n key, namespace: *n}"
	)
	set := &manifests.Set{Survey: true}
	require.NoError(t, set.ReadFS(fstest.MapFS{
		"a.yaml":             {Data: []byte(service + "\n---\n" + broken + "\n")},
		"b.yaml":             {Data: []byte(aliased)},
		"kustomization.yaml": {Data: []byte("resources: [a.yaml]\nnamePrefix: new-\n")},
	}, "."))
	record := survey.Of(set)

	var texts []string
	for _, d := range record.Documents {
		texts = append(texts, d.Text())
	}
	assert.Equal(t, []string{service, broken, ""}, texts)

	require.Len(t, record.Unused, 1)
	assert.NotNil(t, record.Unused[0]().JSON)
	assert.Nil(t, record.Documents[1].Object.JSON, "the digest belongs to a copy")

	assert.Equal(t, "kustomization.yaml", record.Folder.Unrendered)
	assert.Equal(t, []string{"a.yaml", "b.yaml", "kustomization.yaml"}, record.Folder.Files())
	assert.Zero(t, *survey.Of(new(manifests.Set)), "each Set has a Record of its own")
}

func TestIsRead(t *testing.T) {
	for _, kind := range survey.Kinds() {
		assert.True(t, survey.IsRead(survey.GroupOf(kind), kind), kind)
		assert.True(t, survey.IsRead("", kind), kind)
		assert.False(t, survey.IsRead("serving.knative.dev", kind), kind)
	}
	assert.False(t, survey.IsRead("", "Pod"))
}

func TestALinkToADirectoryIsKnownOnlyInsideTheFolder(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "docs"), 0o755))
	require.NoError(t, os.Symlink("docs", filepath.Join(dir, "inside")))
	require.NoError(t, os.Symlink("..", filepath.Join(dir, "outside")))
	folder := &survey.Folder{FS: os.DirFS(dir)}
	assert.Equal(t, map[string]string{"inside": "link to docs", "outside": survey.Unknown}, folder.Digests(func(string) bool { return true }))
}
