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

func (rig *testRig) balanced(b ingress.Balance, pods ...string) *proxy {
	e := api("api:80")
	e.Backends[0].Balance = &b
	return rig.proxy(sitehttp.Options{Endpoints: endpoints(pods...)}, e)
}

func TestBalance(t *testing.T) {
	newRig(t).simulate("hash", func(rig *testRig) {
		byUser, pods := ingress.Balance{Key: "$http_user"}, []string{rig.named("a"), rig.named("b"), rig.named("c")}
		all, fewer := rig.balanced(byUser, pods...), rig.balanced(byUser, pods[:2]...)
		replica := rig.balanced(byUser, pods[2], rig.down(), pods[1], pods[0], pods[0])
		used := map[string]bool{}
		for i := range 60 {
			request := get(fmt.Sprint("User: ", i))
			pod := all.do(request)["body"]
			used[pod] = true
			assert.Equal(rig, map[string]int{pod: 2}, replica.tally(2, request))
			if pod != "c" {
				assert.Equal(rig, pod, fewer.do(request)["body"], "only the keys of a removed pod move")
			}
		}
		assert.Len(rig, used, 3)
		assert.Equal(rig, map[string]int{"a": 2, "b": 2, "c": 2}, all.tally(6, get()), "without a key")
		assert.Len(rig, rig.proxy(sitehttp.Options{Endpoints: endpoints(pods...), Balance: &byUser}, api("api:80")).tally(3, get("User: 1")), 1)
		rig.expect(rig.proxy(sitehttp.Options{Balance: &ingress.Balance{Key: "$unknown"}}, api(pods[0])).do(get()), message{"status": "500"})
		for size, want := range map[int]int{2: 2, 64: 3} {
			assert.Len(rig, rig.balanced(ingress.Balance{Key: "$uri", Subset: size}, pods...).tally(60, get()), want)
		}
	})
	newRig(t).simulate("least request", func(rig *testRig) {
		slow := rig.backend(inTurn(func(w *wire, _ message) { time.Sleep(time.Second); w.send(ok("a")) }, replies(ok("a"))))
		p := rig.balanced(ingress.Balance{LeastRequest: true}, slow.addr, rig.named("b"), rig.named("c"))
		go p.do(get())
		synctest.Wait()
		p.Swap(rig.site(ingress.Entry{Backends: []ingress.Backend{{Upstream: "api:80", Weight: 1, Balance: &ingress.Balance{LeastRequest: true}}}}))
		settled := func() (pods []string) {
			for range 6 {
				pods = append(pods, p.do(get())["body"])
				synctest.Wait()
			}
			slices.Sort(pods)
			return pods
		}
		assert.Equal(rig, []string{"b", "b", "b", "c", "c", "c"}, settled())
		time.Sleep(2 * time.Second)
		assert.Equal(rig, []string{"a", "a", "b", "b", "c", "c"}, settled())
	})
}

// With all endpoints but one busy, a choice between two would often miss the idle one.
func TestLeastRequestFindsTheOnlyIdleEndpoint(t *testing.T) {
	newRig(t).simulate("four busy", func(rig *testRig) {
		var pods []string
		for range 4 {
			pods = append(pods, rig.backend(func(w *wire, _ message) { time.Sleep(time.Second); w.send(ok("busy")) }).addr)
		}
		p := rig.balanced(ingress.Balance{LeastRequest: true}, append(pods, rig.named("idle"))...)
		for range pods {
			go p.do(get())
			synctest.Wait()
		}
		for range 10 {
			assert.Equal(rig, "idle", p.do(get())["body"])
			synctest.Wait()
		}
		time.Sleep(2 * time.Second)
	})
}

func TestFailingEndpoints(t *testing.T) {
	for status, fails := range map[string]behavior{"502": hangsUp, "504": staysSilent} {
		newRig(t).simulate(status, func(rig *testRig) {
			bad := rig.backend(inTurn(fails, fails, fails, fails, replies(ok("recovered"))))
			p := rig.balanced(ingress.Balance{}, bad.addr, rig.named("good"))
			assert.Equal(rig, map[string]int{status: 3, "good": 17}, p.tally(20, post()))
			time.Sleep(11 * time.Second)
			for range 10 {
				go p.do(post())
				synctest.Wait()
			}
			assert.EqualValues(rig, 4, bad.requests.Load(), "one request tries it again")
			time.Sleep(2 * time.Minute)
			assert.Equal(rig, map[string]int{"recovered": 5, "good": 5}, p.tally(10, post()))
		})
	}
	newRig(t).simulate("an answer clears the count", func(rig *testRig) {
		flaky := rig.backend(inTurn(hangsUp, hangsUp, replies(ok("a")), hangsUp, hangsUp, replies(ok("a"))))
		assert.Equal(rig, map[string]int{"502": 4, "a": 2, "b": 6}, rig.balanced(ingress.Balance{}, flaky.addr, rig.named("b")).tally(12, post()))
	})
	newRig(t).simulate("responses that break off", func(rig *testRig) {
		cuts := closesAfter(response(200, length(9)) + "a")
		bad := rig.backend(inTurn(cuts, cuts, replies(ok("a")), cuts))
		p := rig.balanced(ingress.Balance{}, bad.addr, rig.named("b"))
		for range 30 {
			p.do(get())
		}
		assert.EqualValues(rig, 6, bad.requests.Load())
	})
	newRig(t).simulate("a client that leaves a response does not count", func(rig *testRig) {
		a := rig.backend(floods(response(200)))
		p := rig.balanced(ingress.Balance{}, a.addr, rig.backend(floods(response(200))).addr)
		for range 20 {
			w := p.dial()
			w.send(get())
			w.readHead()
			w.Close()
			synctest.Wait()
		}
		assert.EqualValues(rig, 10, a.requests.Load())
	})
	newRig(t).simulate("a slow client does not count", func(rig *testRig) {
		e := api("api:80")
		e.Timeouts.Attempt = time.Second
		p := rig.proxy(sitehttp.Options{Endpoints: endpoints(rig.named("a"), rig.named("b"))}, e)
		for range 3 {
			rig.expect(p.do(post(chunked)+chunk("x")), message{"status": "504"})
			rig.expect(p.do(get()), message{"body": "b"})
		}
		rig.expect(p.do(get()), message{"body": "a"})
	})
	newRig(t).simulate("weights hold", func(rig *testRig) {
		assert.Equal(rig, map[string]int{"502": 5, "b": 5}, rig.proxyTo(rig.backend(hangsUp).addr, rig.named("b")).tally(10, post()))
	})
}
