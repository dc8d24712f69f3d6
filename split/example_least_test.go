package split_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"sync/atomic"

	"github.com/readdress/readdress/split"
)

// balanceByLoad prefers the backends with fewer open requests. It takes a proxy for each backend of picker.
func balanceByLoad(picker *split.Picker, proxies []http.Handler) http.Handler {
	inFlight := make([]atomic.Int32, len(proxies))
	load := func(i int) int { return int(inFlight[i].Load()) }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		i, err := picker.PickLeast(load)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		inFlight[i].Add(1)
		defer inFlight[i].Add(-1) // it has to be deferred, since a proxy panics if its client leaves a stream
		proxies[i].ServeHTTP(w, r)
	})
}

func ExamplePicker_PickLeast() {
	picker, err := split.New([]split.Backend{{Name: "stuck", Weight: 1}, {Name: "quick", Weight: 1}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	arrived, release := make(chan struct{}), make(chan struct{})
	defer close(release)
	stuck := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		fmt.Println("stuck")
		close(arrived)
		<-release
	})
	quick := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { fmt.Println("quick") })
	handler := balanceByLoad(picker, []http.Handler{stuck, quick})

	get := func() { handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)) }
	go get()
	<-arrived
	for range 3 {
		get()
	}
	// Output:
	// stuck
	// quick
	// quick
	// quick
}
