package main

// This file reads config.yaml, and refuses what is valid for the library but probably a mistake.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
)

func readConfig(text string) (config, error) {
	c := config{Namespace: "default"}
	err := rewriteyaml.Unmarshal([]byte(text), &c)
	if err == nil && c.Namespace == "" {
		err = errors.New("the namespace is empty: write the one that the proxy runs in, or leave the key out for default")
	}
	return c, err
}

func checkRoutes(routes []destination) error {
	for _, d := range routes {
		err := errors.Join(checkPattern(d.Pattern), checkAnnotations(d), checkWeights(d.Backends))
		if err != nil {
			return fmt.Errorf("route %q: %w", d.Host+d.Path, err)
		}
	}
	return nil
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
