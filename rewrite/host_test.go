package rewrite_test

import (
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// A final dot of a host does not hide it from the list of those that are
// allowed, nor let another in.
func TestAllowedHostWithFinalDot(t *testing.T) {
	p, err := rewrite.Compile([]rewrite.Rule{{Action: rewrite.HostFromPathPrefix()}}, &rewrite.Options{AllowedHosts: []string{"a.example", "*.b.example"}})
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]error{
		"a.example": nil, "a.example.": nil, "A.example.": nil, "x.b.example.": nil, "b.example.": rewrite.ErrHost, "xa.example.": rewrite.ErrHost,
	} {
		if _, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Host: "h", Path: "/" + host + "/x"}); err != want {
			t.Errorf("%s: %v, want %v", host, err, want)
		}
	}
}

// A suffix is found in front of a final dot, which goes with it.
func TestHostSuffixBeforeFinalDot(t *testing.T) {
	p := program(rewrite.ReplaceHostSuffix(".com", ".net"))
	for in, want := range map[string]string{"a.com.": "a.net", "a.com.:80": "a.net:80", "a.com": "a.net", "acom.": "acom."} {
		out, _, err := judge(t, p, rewrite.AfterLocation, rewrite.URL{Host: in, Path: "/"})
		if err != nil || out.Host != want {
			t.Errorf("%s: %s, %v, want %s", in, out.Host, err, want)
		}
	}
}
