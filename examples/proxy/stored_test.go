package main

import (
	"testing"

	"github.com/readdress/readdress/internal/test/stored"
)

func TestStoredRoutes(t *testing.T) {
	const elsewhere = "internal/test/stored has its samples"
	files := stored.Open(t, "testdata/stored/*.yaml", decode)
	stored.AssertComplete(t, files, stored.Exempt{"rewrite.Rule": elsewhere, "route.PathType": elsewhere, "route.Test": elsewhere})
}
