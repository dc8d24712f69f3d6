package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/live"
)

// visit is an open page that uses the site in a frame, and writes down where each step has led.
const visit = `<!doctype html><pre id="steps"></pre><iframe id="frame"></iframe><script type="module">
async function step(act) {
	await new Promise(loaded => { frame.onload = loaded; act(frame.contentDocument); });
	const page = frame.contentDocument;
	steps.append(page.location.pathname + ": " + (page.querySelector("button") ?? page.body).textContent + "\n");
}
await step(page => page.location = "/app/orders?page=2");
await step(page => {
	page.forms[0].user.value = "ann";
	page.forms[0].password.value = "right";
	page.querySelector("button").click();
});
await step(page => page.location = "/login");
await step(page => page.querySelector("button").click());
await step(page => page.location = "/app/orders?page=2");
</script>`

func TestAppsChromiumLogsInReturnsAndLogsOut(t *testing.T) {
	front := httptest.NewServer(inFrontOf(t, func(w http.ResponseWriter, r *http.Request) {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "1", Path: "/"}) // as Flask does
		if r.URL.Path == "/" {
			io.WriteString(w, visit)
			return
		}
		showRequest(w, r)
	}))
	defer front.Close()

	assert.Contains(t, live.Browse(t, front.URL+"/app/"), `/login: Log in
/app/orders: /orders?page=2 [ann] [session=1]
/login: Log out ann
/login: Log in
/login: Log in
`)
}
