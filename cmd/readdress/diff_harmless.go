package main

// The flag -harmless of diff.

import (
	"flag"

	"github.com/readdress/readdress/cmd/readdress/internal/unread"
)

// registerHarmless registers the flag, which refuses what cannot be exempt.
func registerHarmless(fs *flag.FlagSet) *unread.Harmless {
	harmless := new(unread.Harmless)
	const usage = "assume that the kind or annotation `NAME` affects no request; it may end in * (repeatable)"
	fs.Func("harmless", usage, func(item string) error {
		*harmless = append(*harmless, item)
		return unread.CheckHarmless(item)
	})
	return harmless
}
