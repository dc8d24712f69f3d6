package sitehttp_test

import (
	"fmt"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func ExampleHandler_Listener() {
	handler := sitehttp.New(nil, &sitehttp.Options{MaxConns: 10_000, MaxRequests: 2000, ClientTimeout: 30 * time.Second})
	server := sitehttp.NewServer(handler)
	defer server.Close()

	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	go server.Serve(handler.Listener(l)) // or ServeTLS

	res, err := http.Head("http://" + l.Addr().String())
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(res.Status)
	// Output: 404 Not Found
}
