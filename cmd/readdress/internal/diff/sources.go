package diff

// This file compares what lies around the objects: the files of a folder that a tool has yet to render, and the
// values that only kubectl would send. readdress predicts none of those tools, so their input has to be equal.

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress/manifests"
)

type record = survey.Record[manifests.Object]

// compareMerged returns a gap for each object that changes, and in which kubectl lets another merged value win.
func compareMerged(was, now *record) (gaps []Gap) {
	for _, object := range differingKeys(was.Merged, now.Merged) {
		const reason = "%.256s changes, and kubectl reads a << in it differently from readdress: write the merged values out"
		gaps = append(gaps, Gap{Reason: fmt.Sprintf(reason, object)})
	}
	return gaps
}

// compareUnrendered returns a gap if anything differs beside something that may change any object.
func compareUnrendered(was, now *record) (_ Gap, found bool) {
	const reason = "the sides differ in %.256s, and readdress does not render %s: compare only what that deploys, as kubectl kustomize or helm template prints it"
	renderer := cmp.Or(rendererOf(now), rendererOf(was))
	if renderer == "" {
		return Gap{}, false
	}
	changed := firstChange(was, now)
	return Gap{Reason: fmt.Sprintf(reason, changed, renderer)}, changed != ""
}

// compareValuesFiles returns a gap for each changed file that may have the values of a chart.
func compareValuesFiles(a, b *manifests.Set) (gaps []Gap) {
	was, now := survey.Of(a), survey.Of(b)
	hasRelease := cmp.Or(unread.ReleaseOf(a), unread.ReleaseOf(b)) != ""
	digests := func(folder *survey.Folder) map[string]string {
		return folder.Digests(func(file string) bool {
			isData := slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(path.Ext(file)))
			return unread.IsCalledValues(folder, file) || hasRelease && isData && !folder.HasObjects(file)
		})
	}
	for _, file := range differingKeys(digests(was.Folder), digests(now.Folder)) {
		const reason = "the sides differ in %.256s, which may have the values of a chart: compare the output of helm template"
		gaps = append(gaps, Gap{Reason: fmt.Sprintf(reason, file)})
	}
	return gaps
}

// rendererOf names something that may change any object of a side before it reaches a cluster, or returns "".
func rendererOf(side *record) string {
	if side.Folder != nil && side.Folder.Unrendered != "" {
		return side.Folder.Unrendered
	}
	for _, doc := range side.Documents {
		ref := doc.Object.Ref
		isOfArgo := (ref.Kind == "Application" || ref.Kind == "ApplicationSet") && cmp.Or(ref.Group, "argoproj.io") == "argoproj.io"
		if isOfArgo || ref.Kind == "Kustomization" {
			return doc.Object.Source().String()
		}
	}
	return ""
}

// firstChange names a file in which two folders differ, or an object in which two files or pipes do. It returns ""
// if there is none.
func firstChange(was, now *record) string {
	var changed []string
	switch all := func(string) bool { return true }; {
	case was.Folder == nil && now.Folder == nil:
		changed = differingKeys(objectsOf(was), objectsOf(now))
	case was.Folder == nil || now.Folder == nil:
		return "their form, because only one is a folder"
	default:
		changed = differingKeys(was.Folder.Digests(all), now.Folder.Digests(all))
	}
	return cmp.Or(changed...)
}

// objectsOf returns the contents of the objects of a side, by their kinds and names.
func objectsOf(side *record) map[string]string {
	versions := make(map[string][]string)
	for _, doc := range side.Documents {
		name := doc.Object.Source().String()
		versions[name] = append(versions[name], cmp.Or(string(doc.Object.JSON), doc.Text(), survey.Unknown))
	}
	objects := make(map[string]string, len(versions))
	for name, list := range versions {
		objects[name] = strings.Join(list, "\n")
	}
	return objects
}

// differingKeys returns, in order, the keys whose values are not known to be the same in both maps.
func differingKeys(a, b map[string]string) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool {
		return a[key] == b[key] && !strings.Contains(a[key], survey.Unknown)
	})
}
