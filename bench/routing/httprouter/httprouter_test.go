package httprouter

import (
	"testing"

	"github.com/readdress/readdress/bench/routing"
)

func TestRouter(t *testing.T) { routing.Check(t, Peer) }

func BenchmarkLookup(b *testing.B) { routing.Bench(b, Peer) }

func BenchmarkBuild(b *testing.B) { routing.BenchBuild(b, Peer) }

func TestTemplates(t *testing.T) { routing.CheckTemplates(t, Templates) }

func BenchmarkTemplates(b *testing.B) { routing.BenchTemplates(b, Templates) }
