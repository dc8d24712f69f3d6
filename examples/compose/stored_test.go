package main

import (
	"testing"

	"github.com/readdress/readdress/internal/test/stored"
)

func TestStoredConfigurations(t *testing.T) {
	const elsewhere = "internal/test/stored has its samples"
	configs := stored.Open(t, "testdata/stored/*.yaml", func(data []byte) (config, error) {
		c, err := readConfig(string(data))
		if err != nil {
			return c, err
		}
		return c, checkRoutes(c.Routes)
	})
	stored.AssertComplete(t, configs, stored.Exempt{"visibility.Config": elsewhere, "route.PathType": elsewhere})
}
