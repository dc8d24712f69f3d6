// This program stands for a user's. CI builds it outside the checkout.
package main

import (
	"fmt"
	"log"

	"github.com/readdress/readdress/rewrite"
)

func main() {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	u := rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/api/users"}
	if _, err := program.Apply(rewrite.AfterLocation, &u, nil); err != nil {
		log.Fatal(err)
	}
	fmt.Println(u)
}
