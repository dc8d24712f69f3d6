package optin

import (
	"fmt"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A namedTest stands in for a test, and records how it has ended.
type namedTest struct {
	testing.TB
	name, end string
}

func (t *namedTest) Name() string { return t.name }

func (t *namedTest) Skipf(format string, args ...any) { t.stop("skipped: "+format, args) }

func (t *namedTest) Fatalf(format string, args ...any) { t.stop("failed: "+format, args) }

func (t *namedTest) stop(format string, args []any) {
	t.end = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

// request sets one variable to 1, and clears the others.
func request(t *testing.T, variable string) {
	for _, name := range []string{Heavy.variable, Work.variable, Live.variable, Linked.variable, Apps.variable, "READDRESS_EXHAUSTIVE"} {
		t.Setenv(name, "")
		if name == variable {
			t.Setenv(name, "1")
		}
	}
}

func TestRequire(t *testing.T) {
	for _, tt := range []struct {
		group               Group
		name, variable, end string
	}{
		{Live, "TestLiveNginx", "READDRESS_LIVE", "ran"},
		{Live, "TestLiveNginx", "", "skipped: set READDRESS_LIVE=1, or run .ci/run live"},
		{Live, "TestLiveNginx", "READDRESS_LINK", "skipped"},
		{Live, "TestLiveNginx", "READDRESS_EXHAUSTIVE", "skipped"},
		{Apps, "TestAppsFossil", "READDRESS_APPS", "ran"},
		{Apps, "TestAppsFossil", "READDRESS_LIVE", "skipped"},
		{Work, "TestApplyWork/pairs", "READDRESS_COUNT", "ran"},
		{Work, "TestApplyWork", "READDRESS_EXHAUSTIVE", "ran"},
		{Heavy, "TestHeavyLists", "READDRESS_EXHAUSTIVE", "ran"},
		{Work, "TestApply", "", `failed: the step counts of .ci/run would miss TestApply: it runs the tests with "Work" in their name`},
		{Work, "TestApply", "READDRESS_COUNT", "failed"},
		{Work, "TestApply/Work", "", "failed"},
		{Work, "TestHeavyWork", "READDRESS_COUNT", "failed: TestHeavyWork is named for the steps counts and heavy"},
		{Heavy, "FuzzHeavy", "", "failed"},
	} {
		request(t, tt.variable)
		test := &namedTest{TB: t, name: tt.name}
		var running sync.WaitGroup
		running.Go(func() {
			tt.group.Require(test)
			test.end = "ran"
		})
		running.Wait()
		assert.Contains(t, test.end, tt.end, "%s with %s=1", tt.name, tt.variable)
	}
}

func TestSample(t *testing.T) {
	test := &namedTest{TB: t, name: "TestHeavyLists"}
	for n, fifth := range map[int]int{0: 0, 1: 1, 5: 1, 6: 2, 1500: 300} {
		request(t, "")
		assert.Equal(t, fifth, Sample(test, n))
		request(t, Heavy.variable)
		assert.Equal(t, n, Sample(test, n))
	}
}
