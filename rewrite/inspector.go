package rewrite

import (
	"slices"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
)

// An inspector implements the functions of internal/inspect/inrewrite, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) Steps(p *Program, h Hook) []inspect.Step {
	if p == nil {
		return nil
	}
	return p.hooks[h.index()].translate()
}

func (inspector) Matched(p *Program, h Hook, u URL) []Step {
	steps, _, _ := p.explain(h, u, true)
	return slices.DeleteFunc(steps, func(s Step) bool { return s.Code == StepNoMatch || s.Code == StepSkipped })
}

func (inspector) Touches(op Op) Changes { return opInfo[op].touches }

func (inspector) Scope(p *Program) inspect.Scope { return p.scope() }

func (inspector) WithFollower(v Inverse, f follower) Inverse {
	v.follower = f
	return v
}

func (inspector) WithExchange(v Inverse, x inspect.Exchange) Inverse {
	v.exchange = x
	return v
}

func (inspector) Exchange(v Inverse) inspect.Exchange { return v.exchange }

func (inspector) KeepingPaths(v Inverse, asked URL) Inverse {
	v.client.prefix, v.upstream.prefix, v.templates, v.derived = "", "", nil, true
	v.path, v.query = asked.Path, asked.RawQuery
	return v
}

func (inspector) FillingHost(host string) Inverse {
	return Inverse{client: endpoint{host: host}, fillsHost: true}
}

func (inspector) WithFinalHost(v Inverse, host string) Inverse {
	v.aliases = append(slices.Clip(v.aliases), host)
	v.client.host, v.upstream.scheme = host, ""
	if v.client.scheme != "https" {
		v.client.scheme = ""
	}
	return v
}

func (inspector) KnowsPathRewrite(v Inverse) bool { return v.derived }

func (inspector) HasMappings(v Inverse) bool { return v.mappings != nil }

func (inspector) Omits(v Inverse, kind MappingKind) bool { return v.omits(kind) }

func (inspector) Limits(opts *Options) (inspect.Limits, RuleErrors) {
	p := newPreparer(opts)
	limits := regex.Limits(p.opts.Regexp)
	return inspect.Limits{
		Regexp:       limits,
		Budget:       automata.NewBudget(limits, p.opts.maxRegexps()),
		MaxLength:    (&Program{maxLength: p.opts.MaxLength}).MaxLength(),
		AllowedHosts: p.allowedHosts,
	}, p.errs
}

func (inspector) LintPatterns(patterns inspect.Patterns) RuleErrors {
	return lintPatterns(patterns.List, patterns.Cache)
}
