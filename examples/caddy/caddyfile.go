package readdresscaddy

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/caddyserver/caddy/v2/caddyconfig/caddyfile"
	"github.com/caddyserver/caddy/v2/caddyconfig/httpcaddyfile"
	"github.com/caddyserver/caddy/v2/modules/caddyhttp"

	"github.com/readdress/readdress/rewrite"
)

func init() {
	httpcaddyfile.RegisterHandlerDirective("readdress", func(helper httpcaddyfile.Helper) (caddyhttp.MiddlewareHandler, error) {
		h := new(Handler)
		return h, h.UnmarshalCaddyfile(helper.Dispenser)
	})
	httpcaddyfile.RegisterDirectiveOrder("readdress", httpcaddyfile.After, "uri")
}

// UnmarshalCaddyfile reads the directive, and reports every invalid rule with
// its line. An action is a constructor of package rewrite in snake case.
//
//	readdress [<matcher>] [<action> <arguments...>] {
//		[last] <action> <arguments...>
//		allowed_hosts <hosts...>
//		keep_response
//	}
func (h *Handler) UnmarshalCaddyfile(d *caddyfile.Dispenser) (err error) {
	p := parser{handler: h}
	d.Next() // the directive's name
	if d.NextArg() {
		p.readLine(d)
	}
	for d.NextBlock(0) {
		p.readLine(d)
	}
	// Provision would find these errors too, but no longer knows the lines.
	for _, e := range h.check(p.rules) {
		p.report(p.names[e.Index], e.Err)
	}
	if len(p.errs) > 0 || len(p.rules) == 0 {
		return errors.Join(p.errs...)
	}
	h.Rules, err = json.Marshal(p.rules)
	return err
}

type parser struct {
	handler *Handler
	rules   []rewrite.Rule
	names   []caddyfile.Token // the first word of each rule
	errs    []error
}

func (p *parser) readLine(d *caddyfile.Dispenser) {
	name := d.Token()
	args := d.RemainingArgs()
	switch name.Text {
	case "allowed_hosts":
		p.handler.AllowedHosts = append(p.handler.AllowedHosts, args...)
		if len(args) == 0 {
			p.report(name, errors.New("write one or more hosts"))
		} else if err := rewrite.Validate(nil, &rewrite.Options{AllowedHosts: args}); err != nil {
			p.report(name, err)
		}
	case "keep_response":
		p.handler.KeepResponse = true
		if len(args) > 0 {
			p.report(name, errors.New("write it without arguments"))
		}
	default:
		action, err := rewrite.NewAction(name.Text, args...)
		if err == nil {
			action, err = restoreNames(action)
		}
		if err != nil {
			p.report(name, err)
			return
		}
		p.rules, p.names = append(p.rules, rewrite.Rule{Action: action}), append(p.names, name)
	}
}

// expanded matches what Caddy makes of shorthands such as {path}, {file} and {uuid}.
var expanded = regexp.MustCompile(`(\$?)\{http\.request\.(?:uri\.(?:path\.)?)?([a-z]+)\}`)

// restoreNames undoes the expansion of shorthands where they are the names of
// parameters or captures. Caddy expands them before a directive sees its arguments.
func restoreNames(action rewrite.Action) (rewrite.Action, error) {
	op, args := action.Inner().Op(), action.Args()
	for i := range args {
		args[i] = expanded.ReplaceAllStringFunc(args[i], func(text string) string {
			if hasParameters(op) || hasRegex(op) && strings.HasPrefix(text, "$") {
				return expanded.ReplaceAllString(text, "$1{$2}")
			}
			return text
		})
	}
	return rewrite.NewAction(action.Op().String(), args...)
}

func (p *parser) report(name caddyfile.Token, err error) {
	p.errs = append(p.errs, fmt.Errorf("%s:%d: %s: %w", name.File, name.Line, name.Text, err))
}
