package main

// This file reads config.yaml, and refuses what is valid for the library but probably a mistake.

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
)

func readConfig(file io.Reader) (config, error) {
	c := config{Namespace: "default"}
	decoder := yaml.NewDecoder(file)
	decoder.KnownFields(true)
	err := decodeFirst(decoder, &c)
	if errors.Is(err, io.EOF) {
		return config{}, errors.New("the file is empty: add services and routes")
	}
	if err != nil {
		return config{}, err
	}
	err = checkRest(decoder)
	if err != nil {
		return config{}, err
	}
	for _, d := range c.Routes {
		err := errors.Join(checkPattern(d.Pattern), checkAnnotations(d), checkWeights(d.Backends))
		if err != nil {
			return config{}, fmt.Errorf("route %q: %w", d.Host+d.Path, err)
		}
	}
	return c, nil
}

// decodeFirst decodes the first document that is not empty. It returns io.EOF only if there is no document at all.
func decodeFirst[T any](decoder *yaml.Decoder, into *T) error {
	for skipped := 0; ; skipped++ {
		document := into // an empty document sets the pointer to nil
		err := decoder.Decode(&document)
		if err == io.EOF && skipped > 0 {
			return nil
		}
		if err != nil || document != nil {
			return err
		}
	}
}

// checkRest returns an error unless only empty documents are left.
func checkRest(decoder *yaml.Decoder) error {
	for {
		var rest yaml.Node
		err := decoder.Decode(&rest)
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return fmt.Errorf("%w: check whether a line is indented less than the first, or a bracket closes early", err)
		case rest.Content[0].Tag != "!!null":
			return fmt.Errorf("line %d begins a second document: join the documents, or delete the second if it is not meant to apply", rest.Line)
		}
	}
}

func checkPattern(pattern route.Pattern) error {
	if pattern.Path == "" {
		return errors.New("it has no path: write / if it should match all")
	}
	err := route.Validate(pattern, route.Conditions{}, nil)
	if mistakes, ok := errors.AsType[route.RouteErrors](err); ok {
		return mistakes[0].Err
	}
	return err
}

func checkAnnotations(d destination) error {
	for _, key := range slices.Sorted(maps.Keys(d.Annotations)) {
		if !strings.HasPrefix(key, annotation.DefaultPrefix) { // Parse would leave it to another controller
			return fmt.Errorf("%s would be ignored: an annotation has to begin with %q", key, annotation.DefaultPrefix)
		}
	}
	plan, err := annotation.Parse(d.Annotations, nil)
	if err != nil {
		return err
	}
	for _, rule := range plan.Rules {
		if rule.Hook != rewrite.BeforeLocation && len(d.Backends) == 0 {
			return fmt.Errorf(`%v would have no effect without backends: add some, or write "when": "BeforeLocation"`, rule.Action)
		}
	}
	return nil
}

func checkWeights(backends []split.Backend) error {
	hasWeight := func(b split.Backend) bool { return b.Weight > 0 }
	if len(backends) > 0 && !slices.ContainsFunc(backends, hasWeight) {
		return errors.New("give a backend a weight of 1 or more")
	}
	return nil
}
