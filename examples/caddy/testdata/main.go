// This is the program that xcaddy generates, without Caddy's standard modules.
// CI builds it outside the checkout.
package main

import (
	caddycmd "github.com/caddyserver/caddy/v2/cmd"

	_ "github.com/readdress/readdress/examples/caddy"
)

func main() { caddycmd.Main() }
