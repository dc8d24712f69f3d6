package ingress_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
)

func ExampleProblem_Reword() {
	remedy := ingress.Suggest(ingress.OptionEnforce, ingress.OptionHandled)
	p := ingress.Problem{Detail: fmt.Sprintf("a login is required: %v", remedy), Remedy: remedy}

	fmt.Println(p.Detail)
	fmt.Println(p.Reword(map[ingress.Option]string{ingress.OptionEnforce: "with -auth"}))
	fmt.Println(p.Reword(nil))
	// Output:
	// a login is required: enforce it with dialects.Options.Enforce, or implement it in the proxy and list it in Options.Handled
	// a login is required: enforce it with -auth
	// a login is required
}

func TestRewordChangesOnlyTheRemedy(t *testing.T) {
	flags := map[ingress.Option]string{ingress.OptionStrict: "-strict"}
	p := ingress.Problem{Detail: "use Strict mode is no host: correct it, or use Strict mode; it is ignored"}
	assert.Equal(t, p.Detail, p.Reword(flags))

	p.Remedy = ingress.Suggest(ingress.OptionStrict)
	assert.Equal(t, "use Strict mode is no host: correct it, or use -strict; it is ignored", p.Reword(flags))
	assert.Equal(t, "use Strict mode is no host: correct it; it is ignored", p.Reword(nil))

	p.Detail = "replaced by the caller"
	assert.Equal(t, p.Detail, p.Reword(flags))
}
