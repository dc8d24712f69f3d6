package site

// This file tells package analysis what the choice of a route depends on.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

// A Listener is a place where a Site gets requests.
type Listener struct {
	Scheme string // http or https
	Host   string // a name, a wildcard "*.name", or empty for all
	Port   int
}

// Declare returns a copy of s, which [Select] or [Switch] has made, with a promise: its
// function tells requests apart only by these listeners and by the routes that match.
// Without that, package analysis can prove nothing about s. Serving does not change.
func (s *Site) Declare(listeners ...Listener) *Site {
	if s == nil {
		return nil
	}
	declared := *s
	declared.listeners = append([]Listener{}, listeners...)
	return &declared
}

type layout = inspect.Layout[Site, Route, Request, Listener, rewrite.Input]

func (s *Site) layout() (l layout) {
	for part := range s.walk {
		if part.table != nil {
			l.Tables = append(l.Tables, inspect.Table[Site, rewrite.Input]{Site: part, Input: part.input, TryNextHost: part.tryNextHost})
		}
		l.Listeners = append(l.Listeners, part.listeners...)
		l.Opaque = l.Opaque || part.choose != nil && part.listeners == nil
		l.Protected = l.Protected || part.protected.exists()
		l.Limited = l.Limited || part.limited != nil
	}
	l.Locate = func(r Request) *Route {
		var d Decision
		if from, err := s.find(&d, &r, nil); err != nil || s.overrule(&d, &r, from, nil) != nil {
			return nil
		}
		return d.Route
	}
	return l
}
