package guard

import (
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The hashes are the output of OpenSSL and of the C library's crypt.
func TestHtpasswdHashesMatchOnlyTheirPassword(t *testing.T) {
	for hash, password := range map[string]string{
		"$apr1$8sFt66rZ$QkOfebwJVEOpEluExHsip.":                        "",
		"$apr1$8sFt66rZ$.Fgq7orJhW5Cy.Fc/ZfDS1":                        "sesame",
		"$apr1$8sFt66rZ$uh8XDBUAhhgFNtqN9Hz2f1":                        "a much longer pässword than sixteen bytes",
		"$1$ab$.odljtOx7jiVLDaRufYq0/":                                 "sesame",
		"{SHA}CEo1Ae3vaEXy8eQZjsOiuBz1xrw=":                            "sesame",
		"$2y$04$abcdefghijklmnopqrstuuinwY/tkBVrn3xrxQI/TgnMHhkvl85RW": "sesame",
	} {
		matches, err := parseHash(hash)
		require.NoError(t, err)
		assert.True(t, matches(password), hash)
		assert.False(t, matches(password+"x"), hash)
		_, err = parseHash(hash[:len(hash)-1])
		assert.Error(t, err, hash)
	}
	_, err := parseHash("$2y$15$abcdefghijklmnopqrstuuinwY/tkBVrn3xrxQI/TgnMHhkvl85RW")
	assert.ErrorContains(t, err, "too costly")
}

func TestHashingIsBoundedAndCached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hashes, admitted, busy atomic.Int32
		v, release := newVerifier(), make(chan struct{})
		a := &account{matches: func(password string) bool {
			hashes.Add(1)
			<-release
			return password == "sesame"
		}}
		for range cap(v.slots) + maxWaiting + 3 {
			go func() {
				if ok, err := v.verify(t.Context(), a, "sesame"); ok {
					admitted.Add(1)
				} else if err == errBusy {
					busy.Add(1)
				}
			}()
			synctest.Wait()
		}
		assert.EqualValues(t, 3, busy.Load())
		close(release)
		synctest.Wait()
		assert.EqualValues(t, cap(v.slots)+maxWaiting, admitted.Load())
		assert.EqualValues(t, cap(v.slots), hashes.Load(), "requests that waited do not hash the password again")

		ok, _ := v.verify(t.Context(), a, "wrong")
		assert.False(t, ok)
		ok, _ = v.verify(t.Context(), &account{id: [32]byte{1}, matches: func(string) bool { return false }}, "sesame")
		assert.False(t, ok, "a verified password no longer counts once the account's hash has changed")
	})
}

func TestRateCountersStayWithinTheirMemoryLimit(t *testing.T) {
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before, c := heap(), newCounters()
	c.shards[0].buckets.put(0, bucket{level: 7})
	for key := uint64(1); key < 8*maxRateCounters-1000; key++ {
		c.shards[key%shardCount].buckets.put(key, bucket{level: 1})
		if key%(maxRateCounters/4) == 0 {
			require.EqualValues(t, 7, c.shards[0].buckets.get(0).level, "a client that keeps asking is not forgotten")
		}
	}
	assert.Less(t, heap()-before, int64(16e6))
	runtime.KeepAlive(c)
}
