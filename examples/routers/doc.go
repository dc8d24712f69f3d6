// Package routers shows how to use package rewrite with chi, gin, echo and
// fasthttp. It contains only examples, which are meant to be copied. The example
// for http.ServeMux is in package rewritehttp.
package routers
