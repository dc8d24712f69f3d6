package guard

// This file bounds the cost of checking passwords, which are slow to hash on purpose.

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
)

const (
	maxVerified = 1 << 13
	maxWaiting  = 1024
)

var errBusy = errors.New("guard: too many passwords are waiting to be checked")

// A verifier checks passwords. It limits how many are hashed at once, and remembers digests of
// recent correct ones, so that they need not be hashed again.
type verifier struct {
	key     [32]byte      // random, so that the digests are useless outside this process
	slots   chan struct{} // has an element for each hash in progress
	waiting atomic.Int32

	mu       sync.Mutex
	verified recent[[sha256.Size]byte, bool]
}

func newVerifier() *verifier {
	v := &verifier{slots: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))}
	v.verified.limit = maxVerified
	rand.Read(v.key[:])
	return v
}

// verify reports whether password is correct for the account a. It returns an error if it could
// not check, because too many requests are waiting or ctx has ended.
func (v *verifier) verify(ctx context.Context, a *account, password string) (bool, error) {
	digest := sha256.Sum256(slices.Concat(v.key[:], a.id[:], []byte(password)))
	if v.knows(digest) {
		return true, nil
	}
	if err := v.acquire(ctx); err != nil {
		return false, err
	}
	defer func() { <-v.slots }()
	// A browser sends many requests at once, so another may have verified the password while
	// this one waited.
	if !v.knows(digest) && !a.matches(password) {
		return false, nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.verified.put(digest, true)
	return true, nil
}

func (v *verifier) knows(digest [sha256.Size]byte) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.verified.get(digest)
}

func (v *verifier) acquire(ctx context.Context) error {
	defer v.waiting.Add(-1)
	if v.waiting.Add(1) > maxWaiting {
		return errBusy
	}
	select {
	case v.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
