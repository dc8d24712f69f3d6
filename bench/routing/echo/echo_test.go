package echo

import (
	"testing"

	"github.com/readdress/readdress/bench/routing"
)

func TestAPIs(t *testing.T) { routing.CheckAPIs(t, APIs) }

func BenchmarkAPIs(b *testing.B) { routing.BenchAPIs(b, APIs) }
