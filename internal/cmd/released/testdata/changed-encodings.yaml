# The tags and the methods for encoding that differ from those of a release.

- why: >-
    Tags on Entry made decoders that do not call UnmarshalJSON lose its route. Its fields are
    without them again, as in all earlier releases.
  releases: [84c8ca6]
  now:
    route/ingress.Entry.Affinity: ""
    route/ingress.Entry.Back: ""
    route/ingress.Entry.Backends: ""
    route/ingress.Entry.BufferRequest: ""
    route/ingress.Entry.CORS: ""
    route/ingress.Entry.Closed: ""
    route/ingress.Entry.Compression: ""
    route/ingress.Entry.Defaults: ""
    route/ingress.Entry.ErrorPages: ""
    route/ingress.Entry.ExtraDirectives: ""
    route/ingress.Entry.HSTS: ""
    route/ingress.Entry.MaxBodySize: ""
    route/ingress.Entry.Mirrors: ""
    route/ingress.Entry.Pattern: ""
    route/ingress.Entry.Policies: ""
    route/ingress.Entry.Redirect: ""
    route/ingress.Entry.RequestHeaders: ""
    route/ingress.Entry.RequestTemplates: ""
    route/ingress.Entry.Response: ""
    route/ingress.Entry.ResponseHeaders: ""
    route/ingress.Entry.ResponseTemplates: ""
    route/ingress.Entry.Retry: ""
    route/ingress.Entry.Rules: ""
    route/ingress.Entry.SendPrefix: ""
    route/ingress.Entry.Source: ""
    route/ingress.Entry.Timeouts: ""
    route/ingress.Entry.Verbatim: ""
    route/ingress.Entry.When: ""

- why: >-
    84c8ca6 added UnmarshalYAML, so removing it would break its users. A struct that embeds one of
    these types inherits the method, and the error for its own keys names the cure.
  releases: [ac5c947, 3831f50, 6ad1c0e]
  now:
    rewrite.Action: MarshalJSON MarshalText UnmarshalJSON UnmarshalText UnmarshalYAML
    rewrite.Mapping: MarshalJSON UnmarshalJSON UnmarshalYAML
    rewrite.Rule: MarshalJSON UnmarshalJSON UnmarshalYAML
    route/ingress.Entry: MarshalJSON UnmarshalJSON UnmarshalYAML
    visibility.Config: MarshalJSON UnmarshalJSON UnmarshalYAML

- why: >-
    84c8ca6 reads these constants by their names too. They are still written and read as numbers.
  releases: [ac5c947, 3831f50, 6ad1c0e]
  now:
    rewrite.DotSegments: UnmarshalJSON UnmarshalText
    rewrite.Op: UnmarshalJSON UnmarshalText
    route.PathType: UnmarshalJSON UnmarshalText
    route.Test: UnmarshalJSON UnmarshalText
    split.Names: UnmarshalJSON UnmarshalText
    split.Rows: UnmarshalJSON UnmarshalText
    split.Schedule: UnmarshalJSON UnmarshalText
    visibility.DataPlane: UnmarshalJSON UnmarshalText
    visibility.Kind: UnmarshalJSON UnmarshalText
    visibility.Unknown: UnmarshalJSON UnmarshalText

- why: >-
    3831f50 gave these types the keys of the Gateway API, and later releases have written those.
  releases: [ac5c947]
  now:
    route/ingress/gateway.BackendRef.Filters: json:"filters,omitempty"
    route/ingress/gateway.BackendRef.Group: json:"group,omitempty"
    route/ingress/gateway.BackendRef.Kind: json:"kind,omitempty" read:"nonzero"
    route/ingress/gateway.BackendRef.Name: json:"name"
    route/ingress/gateway.BackendRef.Namespace: json:"namespace,omitempty" read:"nonzero"
    route/ingress/gateway.BackendRef.Port: json:"port,omitempty"
    route/ingress/gateway.BackendRef.Unread: json:"-"
    route/ingress/gateway.BackendRef.Weight: json:"weight,omitempty"
    route/ingress/gateway.Filter.RequestHeaderModifier: json:"requestHeaderModifier,omitempty"
    route/ingress/gateway.Filter.RequestRedirect: json:"requestRedirect,omitempty"
    route/ingress/gateway.Filter.ResponseHeaderModifier: json:"responseHeaderModifier,omitempty"
    route/ingress/gateway.Filter.Type: json:"type"
    route/ingress/gateway.Filter.URLRewrite: json:"urlRewrite,omitempty"
    route/ingress/gateway.Filter.Unread: json:"-"
    route/ingress/gateway.HeaderModifier.Add: json:"add,omitempty"
    route/ingress/gateway.HeaderModifier.Remove: json:"remove,omitempty"
    route/ingress/gateway.HeaderModifier.Set: json:"set,omitempty"
    route/ingress/gateway.HeaderValue.Name: json:"name"
    route/ingress/gateway.HeaderValue.Value: json:"value"
    route/ingress/gateway.Match.Headers: json:"headers,omitempty"
    route/ingress/gateway.Match.Method: json:"method,omitempty" read:"nonzero"
    route/ingress/gateway.Match.Path: json:"path,omitzero"
    route/ingress/gateway.Match.QueryParams: json:"queryParams,omitempty"
    route/ingress/gateway.Match.Unread: json:"-"
    route/ingress/gateway.ParentRef.Group: json:"group,omitempty"
    route/ingress/gateway.ParentRef.Kind: json:"kind,omitempty"
    route/ingress/gateway.ParentRef.Name: json:"name"
    route/ingress/gateway.ParentRef.Namespace: json:"namespace,omitempty"
    route/ingress/gateway.ParentRef.Port: json:"port,omitempty"
    route/ingress/gateway.ParentRef.SectionName: json:"sectionName,omitempty"
    route/ingress/gateway.PathMatch.Type: json:"type,omitempty" read:"nonzero"
    route/ingress/gateway.PathMatch.Value: json:"value,omitempty" read:"nonzero"
    route/ingress/gateway.RequestRedirect.Hostname: json:"hostname,omitempty" read:"nonzero"
    route/ingress/gateway.RequestRedirect.Path: json:"path,omitzero" known:"type,replaceFullPath,replacePrefixMatch"
    route/ingress/gateway.RequestRedirect.Port: json:"port,omitempty" read:"nonzero"
    route/ingress/gateway.RequestRedirect.Scheme: json:"scheme,omitempty" read:"nonzero"
    route/ingress/gateway.RequestRedirect.StatusCode: json:"statusCode,omitempty" read:"nonzero"
    route/ingress/gateway.Rule.BackendRefs: json:"backendRefs,omitempty"
    route/ingress/gateway.Rule.Filters: json:"filters,omitempty"
    route/ingress/gateway.Rule.Matches: json:"matches,omitempty"
    route/ingress/gateway.Rule.Name: json:"name,omitempty"
    route/ingress/gateway.Rule.Unread: json:"-"
    route/ingress/gateway.URLRewrite.Hostname: json:"hostname,omitempty" read:"nonzero"
    route/ingress/gateway.URLRewrite.Path: json:"path,omitzero" known:"type,replaceFullPath,replacePrefixMatch"
    route/ingress/gateway.ValueMatch.Name: json:"name"
    route/ingress/gateway.ValueMatch.Type: json:"type,omitempty" read:"nonzero"
    route/ingress/gateway.ValueMatch.Value: json:"value"
