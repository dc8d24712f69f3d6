// Package conventions tests the rules that span several packages: imports run one way, the
// module stays small, and the core types decode and report mistakes alike.
package conventions
