package ingress

import (
	"slices"
	"strconv"
)

// This file lists what an entry does besides matching, redirecting and rewriting.

// A Setting is one thing that an entry or a backend asks of a proxy.
//
// Code that prints, compares or converts entries should go through all of their
// settings, and treat a name that it does not know as unsupported. It then stays
// correct when entries gain a field.
type Setting struct {
	Name string // one of the constants such as SettingTimeouts
	// Text describes the value. Two values with the same text have the same effect.
	Text string
	// Required marks a guard that the caller does not handle itself. A proxy or a
	// format that does not support it must close the route.
	Required bool
	// Default marks what the controller does for every such route without being asked.
	// A comparison or conversion should mention it once, not for each route.
	Default bool `json:",omitzero"`
}

// The names of settings, which [Entry.Defaults] and [Backend.Defaults] list too.
const (
	SettingPolicy            = "policy"
	SettingRequestHeaders    = "request headers"
	SettingResponseHeaders   = "response headers"
	SettingTimeouts          = "timeouts"
	SettingRetries           = "retries"
	SettingAffinity          = "affinity"
	SettingBodyLimit         = "body limit"
	SettingCORS              = "CORS"
	SettingReverseMapping    = "reverse mapping"
	SettingDirectives        = "directives"
	SettingRequestTemplates  = "request templates"
	SettingResponseTemplates = "response templates"
	SettingFixedResponse     = "fixed response"
	SettingVerbatim          = "verbatim"
	SettingForwardedPrefix   = "forwarded prefix"
	SettingRequestBuffering  = "request buffering"
	SettingHSTS              = "HSTS"
	SettingErrorPages        = "error pages"
	SettingCompression       = "compression"
	SettingMirrors           = "mirrors"
	SettingUpstreamTLS       = "upstream TLS"
	SettingProtocol          = "protocol"
	SettingAddresses         = "addresses"
	SettingBalancing         = "balancing"
	SettingFallback          = "fallback"
)

// A setting is a row in the table for an Entry or a Backend.
type setting[T any] struct {
	name     string
	fields   string // those of T that it consists of, for the test that none is missing
	scope    scope
	describe func(*T) string     // returns "" if the fields are zero
	check    func(*compiler, *T) // nil if every value is valid
}

// A scope says which requests a setting affects, beyond those that are forwarded.
type scope uint8

const (
	answered scope = 1 << iota // redirects and fixed responses too
	onlyTLS                    // but none over http
)

// entrySettings are in the order in which they are listed. Policies come before them.
var entrySettings = []setting[Entry]{
	{name: SettingRequestHeaders, fields: "RequestHeaders",
		describe: func(e *Entry) string { return describeHeaders(e.RequestHeaders) },
		check:    func(c *compiler, e *Entry) { c.headers(requestHeaders, e.RequestHeaders) }},
	{name: SettingResponseHeaders, fields: "ResponseHeaders", scope: answered,
		describe: func(e *Entry) string { return describeHeaders(e.ResponseHeaders) },
		check:    func(c *compiler, e *Entry) { c.headers(responseHeaders, e.ResponseHeaders) }},
	{name: SettingTimeouts, fields: "Timeouts", check: (*compiler).checkTimeouts,
		describe: func(e *Entry) string { return describeTimeouts(e.Timeouts) }},
	{name: SettingRetries, fields: "Retry", check: (*compiler).checkRetry,
		describe: func(e *Entry) string { return describeRetry(e.Retry) }},
	{name: SettingAffinity, fields: "Affinity",
		describe: func(e *Entry) string { return describeAffinity(e.Affinity) },
		check:    func(c *compiler, e *Entry) { c.check("affinity", e.Affinity.Validate()) }},
	{name: SettingBodyLimit, fields: "MaxBodySize", check: (*compiler).checkBodyLimit,
		describe: func(e *Entry) string { return describeBodyLimit(e.MaxBodySize) }},
	{name: SettingCORS, fields: "CORS", scope: answered,
		describe: func(e *Entry) string { return describeCORS(e.CORS) },
		check:    func(c *compiler, e *Entry) { c.out.CORS = c.cors(e) }},
	{name: SettingReverseMapping, fields: "Back", check: (*compiler).mappings,
		describe: func(e *Entry) string { return describeEach(e.Back, describeMapping) }},
	{name: SettingDirectives, fields: "ExtraDirectives",
		describe: func(e *Entry) string { return describeEach(e.ExtraDirectives, strconv.Quote) }},
	{name: SettingRequestTemplates, fields: "RequestTemplates",
		describe: func(e *Entry) string { return describeEach(e.RequestTemplates, HeaderTemplate.String) },
		check:    func(c *compiler, e *Entry) { c.checkTemplates("request_templates", e.RequestTemplates) }},
	{name: SettingResponseTemplates, fields: "ResponseTemplates", scope: answered,
		describe: func(e *Entry) string { return describeEach(e.ResponseTemplates, HeaderTemplate.String) },
		check:    func(c *compiler, e *Entry) { c.checkTemplates("response_templates", e.ResponseTemplates) }},
	{name: SettingFixedResponse, fields: "Response", scope: answered, check: (*compiler).checkResponse,
		describe: func(e *Entry) string { return e.Response.String() }},
	{name: SettingVerbatim, fields: "Verbatim",
		describe: func(e *Entry) string { return describeVerbatim(e.Verbatim) }},
	{name: SettingForwardedPrefix, fields: "SendPrefix",
		describe: func(e *Entry) string { return textIf(e.SendPrefix, "sent in X-Forwarded-Prefix") }},
	{name: SettingRequestBuffering, fields: "BufferRequest",
		describe: func(e *Entry) string { return textIf(e.BufferRequest, "on") }},
	{name: SettingHSTS, fields: "HSTS", scope: answered | onlyTLS, check: (*compiler).checkHSTS,
		describe: func(e *Entry) string { return e.HSTS }},
	{name: SettingErrorPages, fields: "ErrorPages",
		describe: func(e *Entry) string { return describeEach(e.ErrorPages, ErrorPage.describe) },
		check:    func(c *compiler, e *Entry) { c.checkErrorPages(e.ErrorPages) }},
	{name: SettingCompression, fields: "Compression",
		describe: func(e *Entry) string { return describeEach(e.Compression, Compression.describe) },
		check:    func(c *compiler, e *Entry) { c.checkCompression(e.Compression) }},
	{name: SettingMirrors, fields: "Mirrors",
		describe: func(e *Entry) string { return describeEach(e.Mirrors, Mirror.describe) },
		check:    func(c *compiler, e *Entry) { c.checkMirrors(e.Mirrors) }},
}

// backendSettings is a function because a fallback is a backend too, so the table refers to itself.
func backendSettings() [7]setting[Backend] {
	return [...]setting[Backend]{
		{name: SettingRequestHeaders, fields: "RequestHeaders",
			describe: func(b *Backend) string { return describeHeaders(b.RequestHeaders) },
			check:    func(c *compiler, b *Backend) { c.headers(requestHeaders, b.RequestHeaders) }},
		{name: SettingResponseHeaders, fields: "ResponseHeaders",
			describe: func(b *Backend) string { return describeHeaders(b.ResponseHeaders) },
			check:    func(c *compiler, b *Backend) { c.headers(responseHeaders, b.ResponseHeaders) }},
		{name: SettingUpstreamTLS, fields: "Scheme CASecret SNI Verify SkipVerify", describe: describeTLS, check: (*compiler).checkTLS},
		{name: SettingProtocol, fields: "Protocol", check: (*compiler).checkProtocol,
			describe: func(b *Backend) string { return textIf(b.Protocol == HTTP2 || b.Protocol == GRPC, "HTTP/2") }},
		{name: SettingAddresses, fields: "Addresses", describe: describeAddresses, check: (*compiler).checkAddresses},
		{name: SettingBalancing, fields: "Balance",
			describe: func(b *Backend) string { return describeBalance(b.Balance) },
			check:    func(c *compiler, b *Backend) { c.check("balance", b.Balance.Validate()) }},
		{name: SettingFallback, fields: "Fallback", describe: describeFallback, check: (*compiler).checkFallback},
	}
}

// Settings returns the policies of e and then its settings that are not zero, without those of
// its backends.
func (e *Entry) Settings() (list []Setting) {
	for _, p := range e.Policies {
		required := p.Required() && !p.Handled
		list = append(list, Setting{SettingPolicy, p.String(), required, !required && slices.Contains(e.Defaults, SettingPolicy)})
	}
	return appendSettings(list, entrySettings, e, e.Defaults)
}

// Settings returns the settings of b that differ from plain HTTP/1.1.
func (b *Backend) Settings() []Setting {
	table := backendSettings()
	return appendSettings(nil, table[:], b, b.Defaults)
}

func appendSettings[T any](list []Setting, table []setting[T], of *T, defaults []string) []Setting {
	for _, s := range table {
		if text := s.describe(of); text != "" {
			list = append(list, Setting{Name: s.name, Text: text, Default: slices.Contains(defaults, s.name)})
		}
	}
	return list
}

func (c *compiler) checkSettings[T any](table []setting[T], of *T) {
	for i := range table {
		if check := table[i].check; check != nil {
			check(c, of)
		}
	}
}

// Affects reports whether a setting of an entry has an effect on a request with the given scheme,
// which is forwarded or else gets a redirect or a fixed response.
func (s Setting) Affects(scheme string, forwarded bool) bool {
	var of scope
	if i := slices.IndexFunc(entrySettings, func(row setting[Entry]) bool { return row.name == s.Name }); i >= 0 {
		of = entrySettings[i].scope
	}
	return (forwarded || of&answered != 0) && (scheme == "https" || of&onlyTLS == 0)
}
