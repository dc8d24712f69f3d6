// Package k8sdiff holds the label selectors of package visibility against those
// of k8s.io/apimachinery and of Istio, in what they mean and in what they cost,
// and its lenient reader of configurations against the one of istiod. Its Example
// shows the way from Istio's types to a visibility.Index. It is a
// module of its own, so that nobody else downloads theirs:
//
//	go test .                     # 1,000,000 generated cases
//	go test . -cases 10000        # fewer
//	go test -run '^$' -bench . .  # speed
package k8sdiff
