package main

import (
	_ "embed"
	"fmt"
	"io"
)

// failover is the output of the command of that name, which counts requests and needs nginx.
//
//go:embed failover.txt
var failover string

func reportFailover(w io.Writer) { fmt.Fprint(w, "\n## A server dies under load\n\n", failover) }
