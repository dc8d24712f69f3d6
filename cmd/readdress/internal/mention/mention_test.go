package mention_test

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/cmd/readdress/internal/mention"
)

func TestIn(t *testing.T) {
	const word, host, label, id = mention.Word, mention.Host, mention.Label, mention.TraefikID
	for text, want := range map[string]map[string]mention.Form{
		"--certificate=shop/tls": {"certificate": word, "shop": word, "tls": word},
		"http://SSO.infra.svc.":  {"http": word, "sso.infra.svc.": word, "sso": host, "infra": host, "svc": label},
		"shop_a--b@file, c":      {"shop-a-b": id, "shop_a--b": word, "file": word, "c": word},
		" / ":                    {},
	} {
		assert.Equal(t, want, maps.Collect(mention.In(text)), text)
	}
}
