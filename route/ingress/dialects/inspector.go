package dialects

import (
	"cmp"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/site"
)

// An inspector implements the functions of internal/ingress/indialects, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) IsExact(o *Objects, a inspect.Annotation) (exact, hasSay bool) { return o.isExact(a) }

func (inspector) IsGuard(key, value string) bool {
	return dialect.GuardsAmong(map[string]string{key: value}) != nil
}

func (inspector) Unprotect(o *Options) { o.unprotected = true }

func (inspector) WithoutStandIns(c *Config) *site.Site { return c.withoutStandIns }

func (inspector) Unrefused(c *Config) *Config { return cmp.Or(c.sound, c) }
