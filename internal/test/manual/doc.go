// Package manual tests the README and the manual: their programs run, their recipes and
// tables hold, and their links resolve.
package manual
