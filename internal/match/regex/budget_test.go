package regex

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// loadPath and loadQuery take an expression through a Pricer as a list of redirects does.
func loadPath(p *Pricer, text string) error {
	e, err := p.Parse(text, false)
	if err == nil {
		_, _, err = p.PriceEscaped(e)
	}
	return err
}

func loadQuery(p *Pricer, text string) error {
	e, err := p.Parse(text, false)
	if err == nil {
		_, _, err = p.PriceForQueries(e)
	}
	return err
}

// A list of such expressions can have any length.
func TestOrdinaryExpressionsEarnMoreThanTheyCost(t *testing.T) {
	for _, text := range []string{
		`^/docs/page-7/(.*)$`, `^/(\d{4})/(\d{2})/([^/]+)/?$`, `^/(?:en|de|fr)/(?:news|blog)/(\d+)(?:-[\w-]+)?\.html$`,
		`^/tag7/([\p{L}\p{N}-]+)$`, `(?i)^/t7/([\pL\pN-]+)$`, `^/tags/([\p{L}\p{M}\p{N}_-]+)/([\p{L}\p{N}-]+)$`,
		`(?i)^/t7/([\w\x{80}-\x{10FFFF}]+)$`, `(?i)^/7/([一-龥]+)$`, `(?i)^/статьи/([а-яё0-9-]+)$`, `^/製品/カテゴリー/(.+)$`,
		"^/(" + strings.Repeat(`old-page\.html|`, 200) + "x)$",
	} {
		var p Pricer
		require.NoError(t, loadPath(&p, text))
		assert.Negative(t, p.spent, text)
	}
	for _, text := range []string{
		`(?i)(?:^|&)title=Заглавная страница раздела 7(?:&|$)`,
		`(?i)(?:^|&)title=(?:Список городов и посёлков Московской области|Список рек и озёр Ленинградской области)(?:&|$)`,
	} {
		var p Pricer
		require.NoError(t, loadQuery(&p, text))
		assert.Negative(t, p.spent, text)
	}
}

func TestCostlyExpressionsAreRefusedBeforeTheyAreParsed(t *testing.T) {
	for name, text := range map[string]string{
		"Unicode classes":  strings.Repeat(`\pL`, 1300),
		"inside a class":   "[" + strings.Repeat(`\pL`, 1300) + "]",
		"sorted again":     strings.Repeat("(?:", 200) + strings.Repeat(`\pL`, 20) + strings.Repeat("|a)", 200),
		"folded ranges":    "(?i)[" + strings.Repeat(`A-\777`, 680) + "]",
		"wide ranges":      "(?i)[" + strings.Repeat(`B-῿`, 800) + "]",
		"nested groups":    strings.Repeat("(?:", 400) + strings.Repeat(".", 2000) + strings.Repeat(").", 400),
		"common beginning": strings.Repeat(".", 1000) + "a|" + strings.Repeat(".", 1000) + "b",
	} {
		// The missing bracket would be the error if the text were parsed.
		p := Pricer{spent: loadBudget}
		_, err := p.Parse(text+"[", false)
		assert.ErrorContains(t, err, "too costly to load", name)
		assert.True(t, p.HasRefused(), name)
	}
}

func TestEscapesAreChargedEvenIfNothingRepeatsThem(t *testing.T) {
	text := "(?:" + strings.Repeat(`\p{Ps}`, 100) + "){0}" // whose 79 brackets take hundreds of bytes as escapes
	for _, load := range []func(*Pricer, string) error{loadPath, loadQuery} {
		p := Pricer{Untrusted: true}
		require.NoError(t, load(&p, text))
		assert.Greater(t, p.spent, int64(2*parseCost(text, false)))
	}
}

func TestAnExpressionThatIsTooLargePaysForBeingCounted(t *testing.T) {
	for _, load := range []func(*Pricer, string) error{loadPath, loadQuery} {
		p := Pricer{Untrusted: true}
		err := load(&p, `.{0,999}.{0,999}.{0,999}`)
		require.ErrorContains(t, err, "compiles to 5996 instructions")
		assert.NotContains(t, err.Error(), "Options")
		assert.EqualValues(t, 5996, p.spent)
	}
}

func TestWhatLiftsTheBudget(t *testing.T) {
	const ordinary, costly = `^/a/(\d+)$`, `^/x{1000}`
	lifted := Limits{Instructions: 4096}
	assert.NoError(t, loadPath(&Pricer{spent: loadBudget}, ordinary))
	assert.ErrorContains(t, loadPath(&Pricer{spent: loadBudget}, costly), "or set Options.Regexp.Instructions")
	assert.NoError(t, loadPath(&Pricer{Limits: lifted, spent: loadBudget}, costly))

	err := loadPath(&Pricer{Limits: lifted, Untrusted: true, spent: loadBudget}, ordinary)
	assert.ErrorContains(t, err, "the limit is 650,000 instructions; write fewer")
	assert.NotContains(t, err.Error(), "Options")
}
