package main

// The configuration of a mesh: for explain, which asks it, and lint, which
// judges it.

import (
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/mesh"
	"github.com/readdress/readdress/cmd/readdress/internal/single"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/visibility"
)

// loadMesh reads the configuration of a mesh, which is one YAML document.
func loadMesh(env *environment, file string, set *manifests.Set, plane string) (*engine.Mesh, *single.Document, error) {
	d, err := readMesh(env, file)
	if err != nil {
		return nil, nil, err
	}
	m, err := engine.NewMesh(d.JSON, set, plane)
	return m, d, mesh.Locate(d, err)
}

// loadWarnings returns what is surprising in the configuration of a mesh. A
// lenient one is read as istiod does.
func loadWarnings(env *environment, file string, set *manifests.Set, lenient bool) ([]visibility.Warning, *single.Document, error) {
	if !lenient {
		m, d, err := loadMesh(env, file, set, "ambient") // the warnings are the same for all
		if err != nil {
			return nil, nil, err
		}
		return m.Warnings, d, nil
	}
	d, err := readMesh(env, file)
	if err != nil {
		return nil, nil, err
	}
	config, warnings, err := visibility.ParseConfigLenient(d.JSON)
	if err != nil {
		return nil, d, mesh.Locate(d, err)
	}
	if config == nil {
		exportTo, _ := visibility.ParseDefaultExportTo(d.JSON) // it is strict, and gives nil for what only istiod accepts
		return append(warnings, visibility.Off(exportTo...).Warnings()...), d, nil
	}
	r, err := visibility.Compile(config)
	if err != nil {
		return nil, nil, mesh.Locate(d, err)
	}
	return append(warnings, r.Warnings()...), d, nil
}

func readMesh(env *environment, file string) (*single.Document, error) {
	data, err := readFile(env, file)
	if err != nil {
		return nil, err
	}
	d, err := mesh.Parse(file, data)
	if err == nil && mesh.HasSelectors(d.Get()) {
		say(env.stderr, "%s: %s", file, mesh.SelectorsNote)
	}
	return d, err
}
