// Package bfe reads the Ingress annotations of ingress-bfe, and reads and writes
// the configuration of BFE's module mod_rewrite.
//
//	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: bfe.New(nil)})
//
// [New] returns the rewriter for Ingresses. [Write] converts entries of any
// dialect to BFE's file rewrite.data, and [Read] converts that file to entries.
//
// # Ingresses
//
// docs/gateway/annotations/bfe.md lists the annotations. Values are literal text, even
// where the controller pastes them into an expression. An empty router.header,
// router.cookie or redirect.response-status is the default; other empty values
// are errors. An invalid rewrite, redirect or weight makes the paths that it
// applies to answer 500, and an invalid condition leaves them out. balance.weight
// allows 64 Services in a group, and 16,384 backends in an Ingress.
//
// Every pathType but Exact is Prefix. A rule without a host matches every host,
// and "*.name" matches one label. Any other "*" in a host or path is an error.
// On one path, a cookie and a header together come first, then a cookie, then a header.
//
// # mod_rewrite
//
// These conditions are converted, where … is req_header, req_cookie or req_query:
//
//	an entry                      in BFE
//	Host a.com                    req_host_in("a.com")
//	Host *.a.com                  req_host_regmatch(`(?i)^[^.]+\.a\.com$`)
//	                              req_host_suffix_in(".a.com"), read only
//	Prefix, Exact, TextPrefix     req_path_element_prefix_in, req_path_in, req_path_prefix_in
//	Regex "/", every path         none, and the last rule of its host; write only
//	other Regex                   req_path_regmatch; req_path_suffix_in and req_path_contain are read
//	Scheme, Methods               req_proto_secure, req_method_in
//	Equals, BeginsWith            …_value_in, …_value_prefix_in
//	Matches                       …_value_regmatch, which cookies lack; …_value_suffix_in,
//	                              …_value_contain, req_ua_regmatch
//	Present, Absent               …_key_in and "!" before it; not written for headers
//
// Read accepts &&, ||, parentheses, and "!" before req_proto_secure, …_key_in,
// …_value_in and …_value_prefix_in. It reports any other primitive by name and
// leaves its rule out: a table cannot test addresses, ports, TLS sessions, protocol
// versions, tags, hashes, times, bodies, responses, or the query as a whole.
//
// BFE compares decoded paths, in which %2F is a slash, and methods in any letter
// case. It treats an absent header as an empty one, and sees only the first of
// several with one name.
//
// Actions are converted so that they mean the same, or else reported:
//
//	package rewrite               in BFE                     parameters
//	SetHost                       HOST_SET                   mapped by IDNA
//	HostFromPathPrefix            HOST_SET_FROM_PATH_PREFIX
//	SetPath                       PATH_SET                   decoded
//	AddPathPrefix                 PATH_PREFIX_ADD            decoded, with a final slash
//	TrimPathPrefix                PATH_PREFIX_TRIM           decoded, without; see below
//	TrimPathText                  PATH_PREFIX_TRIM           decoded
//	StripPathSegments             PATH_PREFIX_TRIM           the first segments of the entry's path
//	AddQuery, RenameQuery         QUERY_ADD, QUERY_RENAME    escaped
//	DeleteQuery, KeepQuery        QUERY_DEL,                 as they are
//	                              QUERY_DEL_ALL_EXCEPT
//	DropQuery                     QUERY_DEL_ALL_EXCEPT       none
//
// BFE escapes a rewritten path as package net/url does: it sends %21 for "!", %28
// for "(", and "+" for %2B. After it has added or trimmed a prefix, it also sends %2F
// as a slash, so /a/..%2Fb reaches the backend with a real dot-segment.
//
// BFE deletes or renames a parameter only if the client has written its name without
// escapes, and with "=" after it. So it lets ?debug and ?tag%5B%5D=1 past KeepQuery,
// DeleteQuery and DropQuery. Write reports neither this nor the slash.
//
// BFE trims a prefix as text, so it also trims /foo from /foobar. TrimPathPrefix
// and PATH_PREFIX_TRIM are therefore converted into each other only if the entry's
// path, or an earlier action, guarantees that the prefix ends a segment.
//
// BFE runs the first matching rule of each section, whereas a table finds one
// entry. Write puts the entries in the table's order. Read warns about rules in
// another order, merges rules of two sections that have the same condition, and
// warns about those that only overlap.
//
// Functions and values of this package are safe for concurrent use.
package bfe
