// Readdress shows how Kubernetes manifests route and rewrite requests.
//
// Usage:
//
//	readdress explain -f FILE… URL       trace how a request is routed and rewritten
//	readdress play [-f FILE…]            try manifests and URLs in a browser
//	readdress lint FILE…                 report problems in manifests
//	readdress test TABLE…                check requests against expected results
//	readdress diff A B [URL…]            find requests that two configurations handle differently
//	readdress convert -to FORMAT FILE…   convert manifests to another format
//	readdress batch                      answer JSON queries, one per line
//	readdress codes [CODE]               list the diagnostic codes, or explain one
//	readdress completion bash|zsh|fish   print a completion script for a shell
//	readdress version                    print the version
//	readdress help [COMMAND]             list the commands, or describe one
//
// It reads Ingresses for ingress-nginx, F5 NGINX, HAProxy, Traefik, Contour, Kong and BFE,
// HTTPRoutes, HTTPProxies and the objects that they refer to. Input is YAML or
// JSON from files, folders or standard input ("-"). No cluster is needed.
//
// The exit status is 0 for success, 1 for findings (errors, warnings, failed
// tests or differences) and 2 for unusable input or arguments.
//
// "readdress COMMAND -h" lists a command's flags. The manual is docs/tool.md in
// the repository, and the schema folder describes the JSON formats.
package main
