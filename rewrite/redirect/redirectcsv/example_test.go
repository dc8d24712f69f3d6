package redirectcsv_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite/redirect/redirectcsv"
)

func ExampleParse() {
	list, err := redirectcsv.Parse([]byte("New URL;Old URL\n/company;/about\n"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("from", list.From, "to", list.To)

	_, err = redirectcsv.Parse([]byte("from,to\n/about,/company\n/about,/team\n"))
	fmt.Println(err)
	// Output:
	// from column 2 ("Old URL") to column 1 ("New URL")
	// line 3: line 2 redirects the same address elsewhere: remove one
}

func ExampleList_Lint() {
	list, err := redirectcsv.Parse([]byte("from,to\n/img/*.png,/images\n"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(list.Lint())
	// Output:
	// line 2: the old address looks like a pattern, but is matched as it is written
}

func ExampleList_Handler() {
	list, err := redirectcsv.Parse([]byte("from,to,status\n/about,/company,\n/index.php?p=42,/posts/hello,302\n"))
	if err != nil {
		log.Fatal(err)
	}
	site := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "the page ", r.URL.Path) })
	handler := list.Handler(site)

	for _, target := range []string{"/about", "/index.php?p=42&lang=en", "/blog/about-cats"} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		fmt.Println(w.Code, w.Header().Get("Location")+w.Body.String())
	}
	// Output:
	// 301 /company
	// 302 /posts/hello?lang=en
	// 200 the page /blog/about-cats
}
