package sitehttp_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func (t *rig) balanced(b ingress.Balance, pods ...string) *proxy {
	e := api("api:80")
	e.Backends[0].Balance = &b
	return t.proxy(sitehttp.Options{Endpoints: endpoints(pods...)}, e)
}

func TestBalance(t *testing.T) {
	newRig(t).simulate("hash", func(t *rig) {
		byUser, pods := ingress.Balance{Key: "$http_user"}, []string{t.named("a"), t.named("b"), t.named("c")}
		all, fewer := t.balanced(byUser, pods...), t.balanced(byUser, pods[:2]...)
		replica := t.balanced(byUser, pods[2], t.down(), pods[1], pods[0], pods[0])
		used := map[string]bool{}
		for i := range 60 {
			request := get(fmt.Sprint("User: ", i))
			pod := all.do(request)["body"]
			used[pod] = true
			assert.Equal(t, map[string]int{pod: 2}, replica.tally(2, request))
			if pod != "c" {
				assert.Equal(t, pod, fewer.do(request)["body"], "only the keys of a removed pod move")
			}
		}
		assert.Len(t, used, 3)
		assert.Equal(t, map[string]int{"a": 2, "b": 2, "c": 2}, all.tally(6, get()), "without a key")
		assert.Len(t, t.proxy(sitehttp.Options{Endpoints: endpoints(pods...), Balance: &byUser}, api("api:80")).tally(3, get("User: 1")), 1)
		t.expect(t.proxy(sitehttp.Options{Balance: &ingress.Balance{Key: "$unknown"}}, api(pods[0])).do(get()), message{"status": "500"})
		for size, want := range map[int]int{2: 2, 64: 3} {
			assert.Len(t, t.balanced(ingress.Balance{Key: "$uri", Subset: size}, pods...).tally(60, get()), want)
		}
	})
	newRig(t).simulate("least request", func(t *rig) {
		slow := t.backend(inTurn(func(w *wire, _ message) { time.Sleep(time.Second); w.send(ok("a")) }, replies(ok("a"))))
		p := t.balanced(ingress.Balance{LeastRequest: true}, slow.addr, t.named("b"), t.named("c"))
		go p.do(get())
		synctest.Wait()
		p.Swap(t.site(ingress.Entry{Backends: []ingress.Backend{{Upstream: "api:80", Weight: 1, Balance: &ingress.Balance{LeastRequest: true}}}}))
		settled := func() (pods []string) {
			for range 6 {
				pods = append(pods, p.do(get())["body"])
				synctest.Wait()
			}
			slices.Sort(pods)
			return pods
		}
		assert.Equal(t, []string{"b", "b", "b", "c", "c", "c"}, settled())
		time.Sleep(2 * time.Second)
		assert.Equal(t, []string{"a", "a", "b", "b", "c", "c"}, settled())
	})
}

// With all endpoints but one busy, a choice between two would often miss the idle one.
func TestLeastRequestFindsTheOnlyIdleEndpoint(t *testing.T) {
	newRig(t).simulate("four busy", func(t *rig) {
		var pods []string
		for range 4 {
			pods = append(pods, t.backend(func(w *wire, _ message) { time.Sleep(time.Second); w.send(ok("busy")) }).addr)
		}
		p := t.balanced(ingress.Balance{LeastRequest: true}, append(pods, t.named("idle"))...)
		for range pods {
			go p.do(get())
			synctest.Wait()
		}
		for range 10 {
			assert.Equal(t, "idle", p.do(get())["body"])
			synctest.Wait()
		}
		time.Sleep(2 * time.Second)
	})
}

func TestFailingEndpoints(t *testing.T) {
	for status, fails := range map[string]behavior{"502": hangsUp, "504": staysSilent} {
		newRig(t).simulate(status, func(t *rig) {
			bad := t.backend(inTurn(fails, fails, fails, fails, replies(ok("recovered"))))
			p := t.balanced(ingress.Balance{}, bad.addr, t.named("good"))
			assert.Equal(t, map[string]int{status: 3, "good": 17}, p.tally(20, post()))
			time.Sleep(11 * time.Second)
			for range 10 {
				go p.do(post())
				synctest.Wait()
			}
			assert.EqualValues(t, 4, bad.requests.Load(), "one request tries it again")
			time.Sleep(2 * time.Minute)
			assert.Equal(t, map[string]int{"recovered": 5, "good": 5}, p.tally(10, post()))
		})
	}
	newRig(t).simulate("an answer clears the count", func(t *rig) {
		flaky := t.backend(inTurn(hangsUp, hangsUp, replies(ok("a")), hangsUp, hangsUp, replies(ok("a"))))
		assert.Equal(t, map[string]int{"502": 4, "a": 2, "b": 6}, t.balanced(ingress.Balance{}, flaky.addr, t.named("b")).tally(12, post()))
	})
	newRig(t).simulate("responses that break off", func(t *rig) {
		cuts := closesAfter(response(200, length(9)) + "a")
		bad := t.backend(inTurn(cuts, cuts, replies(ok("a")), cuts))
		p := t.balanced(ingress.Balance{}, bad.addr, t.named("b"))
		for range 30 {
			p.do(get())
		}
		assert.EqualValues(t, 6, bad.requests.Load())
	})
	newRig(t).simulate("a client that leaves a response does not count", func(t *rig) {
		a := t.backend(floods(response(200)))
		p := t.balanced(ingress.Balance{}, a.addr, t.backend(floods(response(200))).addr)
		for range 20 {
			w := p.dial()
			w.send(get())
			w.readHead()
			w.Close()
			synctest.Wait()
		}
		assert.EqualValues(t, 10, a.requests.Load())
	})
	newRig(t).simulate("a slow client does not count", func(t *rig) {
		e := api("api:80")
		e.Timeouts.Attempt = time.Second
		p := t.proxy(sitehttp.Options{Endpoints: endpoints(t.named("a"), t.named("b"))}, e)
		for range 3 {
			t.expect(p.do(post(chunked)+chunk("x")), message{"status": "504"})
			t.expect(p.do(get()), message{"body": "b"})
		}
		t.expect(p.do(get()), message{"body": "a"})
	})
	newRig(t).simulate("weights hold", func(t *rig) {
		assert.Equal(t, map[string]int{"502": 5, "b": 5}, t.proxyTo(t.backend(hangsUp).addr, t.named("b")).tally(10, post()))
	})
}
