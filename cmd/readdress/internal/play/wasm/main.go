//go:build js && wasm

// Wasm is the playground's engine for a browser. It defines the global function
// readdressAnswer, which the page's worker calls.
package main

import (
	"runtime/debug"
	"syscall/js"

	"github.com/readdress/readdress/cmd/readdress/internal/play"
)

func main() {
	// The heap is small, and the collector shares the only thread with the answers.
	debug.SetGCPercent(400)
	var session play.Session
	js.Global().Set("readdressAnswer", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return string(session.Answer([]byte(args[0].String())))
	}))
	select {}
}
