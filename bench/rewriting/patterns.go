package rewriting

import "github.com/readdress/readdress/rewrite"

// A patternCase is a rewrite that cannot be reduced to a prefix. It is compared
// with regexp's FindStringSubmatchIndex alone, which builds no result and stops at
// the first match, even where the rewrite replaces two.
type patternCase struct {
	name, path, want string
	expr             string
	actions          []rewrite.Action
}

func patternCases() []patternCase {
	regex := func(name, path, want string, actions ...rewrite.Action) patternCase {
		return patternCase{name, path, want, actions[0].Args()[0], actions}
	}
	const user, files = `^/users/(?P<id>[^/]+)$`, `^/users/([^/]+)/files/(.*)$`
	classes := rewrite.RewritePath(`^/api/v([0-9]+)/users/([0-9]+)/(.*)$`, "/u/$2/$3")
	inside := rewrite.ReplacePathRegex(`/users/([0-9]+)`, "/u/$1")
	return []patternCase{
		regex("R1-classes", usual.Path, "/u/12345/orders", classes),
		regex("R2-named-segment", "/users/12345", "/people/12345", rewrite.RewritePath(user, "/people/${id}")),
		regex("R3-alternatives", "/fr/docs/getting-started", "/docs/fr/getting-started", rewrite.RewritePath(`^/(en|de|fr)/(docs|blog)/(.*)`, "/$2/$1/$3")),
		regex("R4-suffix", "/blog/2026/hello-world.html", "/posts/2026/hello-world", rewrite.RewritePath(`^/blog/(.*)\.html$`, "/posts/$1")),
		regex("R5-ignore-case", "/API/V1/users/12345/orders", "/v2/users/12345/orders", rewrite.RewritePath(`(?i)^/api/v1(/|;|$)(.*)`, "/v2/$2")),
		regex("R6-unanchored", "/static/img/logo.png", "/images/logo.png", rewrite.RewritePath(`/([^/]+)\.(png|jpe?g)$`, "/images/$1.$2")),
		regex("R7-into-query", "/users/12345/files/report.pdf", "/files/report.pdf", rewrite.RewritePath(files, "/files/$2?user=$1")),
		regex("R8-escaped", "/api/v1/users/12345/caf%C3%A9", "/u/12345/caf%C3%A9", classes),
		regex("R9-replace-anchored", usual.Path, "/v1/users/12345/orders", rewrite.ReplacePathRegex(`^/api/v([0-9]+)/(.*)`, "/v$1/$2")),
		regex("R10-replace-inside", usual.Path, "/api/v1/u/12345/orders", inside),
		regex("R11-with-host", usual.Path, "/u/12345/orders", classes, rewrite.SetHost("backend.internal")),
		regex("R12-with-query", usual.Path, "/u/12345/orders", classes, rewrite.DeleteQuery("token")),
		regex("R13-then-prefix", usual.Path, "/internal/u/12345/orders", classes, rewrite.AddPathPrefix("/internal")),
		{"R14-first-of-list", usual.Path, "/u/12345/orders", classes.Args()[0],
			[]rewrite.Action{rewrite.Last(classes), rewrite.Last(rewrite.RewritePath(user, "/people/${id}"))}},
		regex("R15-replace-twice", "/api/users/12345/users/678", "/api/u/12345/u/678", inside),
		regex("R16-japanese", "/api/v1/users/12345/"+japanese, "/u/12345/"+japanese, classes),
		{"T1-template", "/users/12345", "/people/12345", user,
			[]rewrite.Action{rewrite.RewritePathTemplate("/users/{id}", "/people/{id}")}},
		{"T2-template-into-query", "/users/12345/files/report.pdf", "/files/report.pdf", files,
			[]rewrite.Action{rewrite.RewritePathTemplate("/users/{id}/files/{rest...}", "/files/{rest}?user={id}")}},
	}
}
