package chi

import (
	"testing"

	"github.com/readdress/readdress/bench/routing"
)

func TestRouter(t *testing.T) { routing.Check(t, Peer) }

func BenchmarkLookup(b *testing.B) { routing.Bench(b, Peer) }

func BenchmarkBuild(b *testing.B) { routing.BenchBuild(b, Peer) }

func TestAPIs(t *testing.T) { routing.CheckAPIs(t, APIs) }

func BenchmarkAPIs(b *testing.B) { routing.BenchAPIs(b, APIs) }

func TestServe(t *testing.T) { routing.CheckServe(t, Handler) }

func BenchmarkServe(b *testing.B) { routing.BenchServe(b, Handler) }

func BenchmarkBuildHandler(b *testing.B) { routing.BenchBuildHandler(b, Handler) }
