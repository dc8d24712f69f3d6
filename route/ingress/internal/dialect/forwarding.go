package dialect

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// Forwarding holds the timeouts, retries, affinity and CORS of an object. A dialect
// embeds it in its S, so that its rows can name the Set methods.
type Forwarding struct {
	Timeouts ingress.Timeouts
	Retry    *ingress.Retry
	Affinity *ingress.Affinity
	CORS     *ingress.CORS
}

// CopyTo gives an entry the settings of f.
func (f *Forwarding) CopyTo(e *ingress.Entry) {
	e.Timeouts, e.Retry, e.Affinity, e.CORS = f.Timeouts, f.Retry, f.Affinity, f.CORS
}

// SetConnectTimeout is the function of a row whose type is a [Duration].
func (f *Forwarding) SetConnectTimeout(v Value) { f.Timeouts.Connect = v.Duration() }

// SetReadTimeout is like SetConnectTimeout.
func (f *Forwarding) SetReadTimeout(v Value) { f.Timeouts.Read = v.Duration() }

// SetWriteTimeout is like SetConnectTimeout.
func (f *Forwarding) SetWriteTimeout(v Value) { f.Timeouts.Write = v.Duration() }

// Duration returns a type for [Value.Duration]. parse may return NoTimeout. Values
// are rounded up to milliseconds and capped at 24 days, to fit any int.
func Duration(name, want string, parse func(string) (time.Duration, bool)) *Type {
	return &Type{name, want, func(s string) (int, bool) {
		d, ok := parse(s)
		if d < 0 {
			return -1, ok && d == ingress.NoTimeout
		}
		return int((min(d, math.MaxInt32*time.Millisecond) + time.Millisecond - 1) / time.Millisecond), ok
	}}
}

// Duration returns the value of a type that [Duration] made.
func (v Value) Duration() time.Duration {
	return max(time.Duration(v.Int)*time.Millisecond, ingress.NoTimeout)
}

// Units maps suffixes to durations. The empty suffix is that of a bare number.
type Units map[string]time.Duration

// Parse parses an unsigned integer with one of the suffixes.
func (u Units) Parse(s string) (time.Duration, bool) {
	suffix := strings.TrimLeft(s, "0123456789")
	n, err := strconv.ParseInt(strings.TrimSuffix(s, suffix), 10, 64)
	unit := u[suffix]
	if err != nil || unit == 0 {
		return 0, false
	}
	return min(time.Duration(n), math.MaxInt64/unit) * unit, true
}

// The types of timeouts and numbers of attempts.
var (
	Seconds      = Duration(secondsName, wantSeconds, Units{"": time.Second}.Parse)
	Milliseconds = Duration("number of milliseconds", wantMilliseconds, Units{"": time.Millisecond}.Parse)
	Count        = &Type{"count", "0 or a positive integer", func(s string) (int, bool) {
		n, err := strconv.ParseUint(s, 10, 30)
		return int(n), err == nil
	}}
)

// NextUpstream reads nginx's proxy-next-upstream and its options -tries (a Count)
// and -timeout (a Duration). It returns nil if none of them is set.
func (r *Reader[S]) NextUpstream() *ingress.Retry {
	const name = "proxy-next-upstream"
	on, tries, within, anyMethod := r.Get(name), r.Get(name+"-tries"), r.Get(name+"-timeout"), r.Get("retry-non-idempotent").Bool()
	if !on.Set && !tries.Set && !within.Set && !anyMethod {
		return nil
	}
	retry := &ingress.Retry{Attempts: tries.Int, Within: within.Duration(), NonIdempotent: anyMethod}
	for _, word := range slices.Compact(slices.Sorted(strings.FieldsSeq(on.Text))) {
		switch word {
		case "off":
			return &ingress.Retry{Attempts: 1}
		case "error", "invalid_header":
			retry.OnReset = true
		case "timeout":
			retry.OnTimeout = true
		case "non_idempotent":
			retry.NonIdempotent = true
		case "http_403", "http_404", "http_429", "http_500", "http_502", "http_503", "http_504":
			status, _ := strconv.Atoi(strings.TrimPrefix(word, "http_"))
			retry.OnStatus = append(retry.OnStatus, status)
		default:
			r.Warn(r.Table.Codes.Value, on.Origin(), "%.64q is not a retry condition, so the retry settings are ignored: write words such as error, timeout and http_502, or off", word)
			return nil
		}
	}
	return retry
}

// Sticky returns a, or warns and returns nil if it is invalid. SameSite may be in
// any letter case.
func (r *Reader[S]) Sticky(at rewrite.Origin, a ingress.Affinity) *ingress.Affinity {
	for _, mode := range []string{"Strict", "Lax", "None"} {
		if strings.EqualFold(a.SameSite, mode) {
			a.SameSite = mode
		}
	}
	if err := a.Validate(); err != nil {
		r.Warn(r.Table.Codes.Value, at, "affinity is not applied, because %v", err)
		return nil
	}
	return &a
}
