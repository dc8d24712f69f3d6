// Package house holds the tests of the repository itself: imports run one way,
// the module stays small, the README's programs work, and links resolve.
package house
