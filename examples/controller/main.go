package main

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/readdress/readdress/examples/controller/internal/controller"
)

func main() {
	var cfg controller.Config
	cfg.RegisterFlags(flag.CommandLine)
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "unexpected argument %q: see -help for the flags\n", flag.Arg(0))
		os.Exit(2)
	}
	slog.SetLogLoggerLevel(cfg.LogLevel)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	if err := controller.Run(ctx, cfg); err != nil {
		slog.Error("cannot start", "error", err)
		os.Exit(1)
	}
}
