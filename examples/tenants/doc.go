// Package tenants has only an Example, with a check to copy for programs that load rules from tenants
// whom they do not trust. Its tests and its benchmark show what the check refuses, and what the rest costs.
package tenants
