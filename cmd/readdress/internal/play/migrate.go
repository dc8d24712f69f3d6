package play

// The Migrate view.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/convert"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Gateway holds the values of the convert command's -gateway and -gateway-class.
type Gateway struct {
	Name  string `json:"gateway,omitempty"`
	Class string `json:"gatewayClass,omitempty"`
}

// A Migration is the result of converting the manifests to HTTPRoutes.
type Migration struct {
	Output      string            `json:"output"`
	Requests    int               `json:"requests"` // how many were compared
	Differences []Difference      `json:"differences,omitempty"`
	Review      []string          `json:"review,omitempty"`   // objects that need a person, and why
	Findings    []lint.Diagnostic `json:"findings,omitempty"` // besides the differences and the source's own problems
	Sampled     []string          `json:"sampled,omitempty"`  // objects that are equal without a proof, and why
	Remarks     []string          `json:"remarks,omitempty"`
	Features    []string          `json:"features,omitempty"`
	Assumptions []string          `json:"assumptions,omitempty"` // of the proof

	gateway Gateway
	config  *engine.Config // of Output
}

// A Difference is a request that the HTTPRoutes handle differently.
type Difference struct {
	Request Request          `json:"request"`
	What    string           `json:"what"`
	Was     string           `json:"was"`
	Now     string           `json:"now"`
	At      *engine.Position `json:"at,omitempty"`
}

func (g Gateway) parse() (*convert.Options, error) {
	opts := new(convert.Options)
	if err := opts.Gateway.Set(strings.TrimSpace(g.Name)); err != nil {
		return nil, fmt.Errorf("-gateway: %w", err)
	}
	if err := opts.Class.Set(strings.TrimSpace(g.Class)); err != nil {
		return nil, fmt.Errorf("-gateway-class: %w", err)
	}
	if opts.Class != "" && opts.Gateway.Name == "" {
		return nil, errors.New("-gateway-class requires -gateway")
	}
	return opts, nil
}

func (c *compiled) migrate(g Gateway) (*Migration, error) {
	if c.migration != nil && c.migration.gateway == g {
		return c.migration, nil
	}
	if c.config == nil || c.config.Entries != nil || len(c.config.Sites) == 0 {
		return nil, errors.New("there is nothing to convert: no Ingress, HTTPRoute or HTTPProxy has a route")
	}
	opts, err := g.parse()
	if err != nil {
		return nil, err
	}
	result, err := convert.Run("httproute", c.config, c.options, opts)
	if err != nil {
		return nil, err
	}
	config, err := result.Load()
	if err != nil {
		return nil, err
	}
	m := &Migration{Output: string(result.Output), Requests: result.Requests(), gateway: g, config: config}
	m.Remarks, m.Features, m.Assumptions = result.Remarks, result.Features, result.Assumptions()
	if !c.options.Compat {
		m.Assumptions = append(m.Assumptions, "the old controller does what Strict mode does, although Compat mode is closer to it")
	}
	for _, d := range result.Differences {
		at := engine.NewPosition(c.config.Set.Locate(d.Site.Entry.Source, rewrite.Origin{}))
		m.Differences = append(m.Differences, Difference{newRequest(&d.Request), d.What, d.Was, d.Now, at})
	}
	for _, v := range result.Verdicts() {
		if v.Unproved != "" {
			m.Sampled = append(m.Sampled, v.Object+": "+v.Unproved)
		}
		if len(v.Review) > 0 {
			m.Review = append(m.Review, v.Object+": "+strings.Join(v.Review, ", "))
		}
	}
	m.Findings = newFindings(result.Findings, c.diagnostics)
	c.migration = m
	return m, nil
}

// newFindings returns the findings that the page does not show yet, each once. It shows a place and no
// object, so the several routes that one path can become, such as those for a canary, look the same.
func newFindings(findings, problems []lint.Diagnostic) (list []lint.Diagnostic) {
	type row struct {
		at                manifests.Position
		code, key, detail string
	}
	shown := make(map[row]bool)
	for _, d := range problems {
		shown[row{d.At, d.Code, d.Key, d.Detail}] = true
	}
	for _, d := range findings {
		r := row{d.At, d.Code, d.Key, d.Detail}
		if d.Code != string(convert.CodeDiffers) && !shown[r] {
			list = append(list, d)
		}
		shown[r] = true
	}
	return list
}
