package echo

import (
	"testing"

	"github.com/readdress/readdress/bench/routing"
)

func TestAPIs(t *testing.T) { routing.CheckAPIs(t, APIs) }

func BenchmarkAPIs(b *testing.B) { routing.BenchAPIs(b, APIs) }

func TestServe(t *testing.T) { routing.CheckServe(t, Handler) }

func BenchmarkServe(b *testing.B) { routing.BenchServe(b, Handler) }

func BenchmarkBuildHandler(b *testing.B) { routing.BenchBuildHandler(b, Handler) }
