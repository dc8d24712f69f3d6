package routing

import "testing"

var peers = []Peer{Floor, Readdress, ReaddressHTTP, ServeMux}

func BenchmarkLookup(b *testing.B) {
	for _, p := range peers {
		Bench(b, p)
	}
}

func BenchmarkBuild(b *testing.B) {
	for _, p := range peers {
		BenchBuild(b, p)
	}
}

func BenchmarkTemplates(b *testing.B) {
	BenchTemplates(b, ReaddressTemplates)
}

func TestTemplates(t *testing.T) {
	CheckTemplates(t, ReaddressTemplates)
}

func BenchmarkAPIs(b *testing.B) { BenchAPIs(b, ReaddressAPIs) }

func TestAPIs(t *testing.T) { CheckAPIs(t, ReaddressAPIs) }

func TestPeers(t *testing.T) {
	for _, p := range peers {
		t.Run(p.Name, func(t *testing.T) { Check(t, p) })
	}
}

func TestServe(t *testing.T) {
	CheckServe(t, ReaddressHandler)
	CheckServe(t, ServeMuxHandler)
}

func BenchmarkServe(b *testing.B) {
	BenchServe(b, ReaddressHandler)
	BenchServe(b, ServeMuxHandler)
}

func BenchmarkBuildHandler(b *testing.B) {
	BenchBuildHandler(b, ReaddressHandler)
	BenchBuildHandler(b, ServeMuxHandler)
}
