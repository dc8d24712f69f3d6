package stored_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite"
)

// Reasons for exemptions that several formats share.
const (
	hasOwnSamples   = "it is read by its own methods, and has its own samples"
	originNotInJSON = "JSON has no key for it"
)

func TestActions(t *testing.T) { checkFormat[[]rewrite.Action](t, "actions", nil) }

// Formats with their own syntax, such as the Caddyfile, pass a name and its arguments to NewAction. The samples
// have tabs between those.
func TestActionsAsWords(t *testing.T) {
	lists := stored.Open(t, "testdata/actions/*.words", func(data []byte) (actions []rewrite.Action, err error) {
		for line := range strings.Lines(string(data)) {
			words := strings.Split(strings.TrimSpace(line), "\t")
			action, err := rewrite.NewAction(words[0], words[1:]...)
			if err != nil {
				return nil, err
			}
			actions = append(actions, action)
		}
		return actions, nil
	})
	stored.AssertComplete(t, lists, nil)
}

// An action can load as before and yet do something else, as when two arguments change places. So the meaning
// of these samples also has what each action makes of a URL.
func TestActionsAsText(t *testing.T) {
	type effect struct {
		Action rewrite.Action
		Result string
	}
	before := rewrite.URL{Scheme: "http", Host: "www.shop.example:81", Path: "/api/Items/7", RawQuery: "page=2&token=t&utm_id=3"}
	lists := stored.Open(t, "testdata/text/*.txt", func(data []byte) (effects []effect, err error) {
		actions, err := actionsFromText(data)
		for _, action := range actions {
			program, err := rewrite.Compile([]rewrite.Rule{{Action: action}}, &rewrite.Options{AllowAnyHost: true})
			require.NoError(t, err)
			after := before
			_, err = program.Apply(rewrite.AfterLocation, &after, nil)
			require.NoError(t, err)
			assert.NotEqual(t, before, after, "%v does nothing, so give it arguments that match", action)
			effects = append(effects, effect{action, after.String()})
		}
		return effects, err
	})
	stored.AssertComplete(t, lists, nil)
}

func actionsFromText(data []byte) (actions []rewrite.Action, err error) {
	for line := range strings.Lines(string(data)) {
		var action rewrite.Action
		err := action.UnmarshalText([]byte(line))
		if err != nil {
			return nil, err
		}
		actions = append(actions, action)
	}
	return actions, nil
}

func TestRulesInJSON(t *testing.T) {
	checkJSON[[]rewrite.Rule](t, "rules", stored.Exempt{"rewrite.Action": hasOwnSamples, "rewrite.Rule.Origin": originNotInJSON})
}

func TestRulesInYAML(t *testing.T) {
	checkYAML[[]rewrite.Rule](t, "rules", stored.Exempt{"rewrite.Action": hasOwnSamples})
}

func TestParseRules(t *testing.T) {
	stored.Open(t, "testdata/rules/*.json", func(data []byte) ([]rewrite.Rule, error) {
		rules, err := rewrite.ParseRules(data, "")
		for i := range rules {
			rules[i].Origin = rewrite.Origin{} // it is the place in the file, and no key
		}
		return rules, err
	})
}

func TestMappings(t *testing.T) { checkFormat[[]rewrite.Mapping](t, "mappings", nil) }
