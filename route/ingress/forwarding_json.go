package ingress

// This file has the JSON of timeouts, retries and affinity, whose durations are
// written as text.

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// A duration is written like "1m30s", or as "none" for NoTimeout.
type duration time.Duration

func (d duration) MarshalText() ([]byte, error) {
	if d == duration(NoTimeout) {
		return []byte("none"), nil
	}
	return []byte(time.Duration(d).String()), nil
}

func (d *duration) UnmarshalText(text []byte) error {
	parsed, err := time.ParseDuration(string(text))
	if string(text) == "none" {
		parsed = NoTimeout
	} else if err != nil {
		return fmt.Errorf(`%.64q is not a valid duration: write one such as "30s", or "none"`, text)
	}
	*d = duration(parsed)
	return nil
}

type timeoutsJSON struct {
	Request duration `json:"request,omitzero"`
	Attempt duration `json:"attempt,omitzero"`
	Connect duration `json:"connect,omitzero"`
	Read    duration `json:"read,omitzero"`
	Write   duration `json:"write,omitzero"`
}

// MarshalJSON writes the timeouts that are set, as text such as "30s" or "none".
func (t Timeouts) MarshalJSON() ([]byte, error) {
	return json.Marshal(timeoutsJSON{duration(t.Request), duration(t.Attempt), duration(t.Connect), duration(t.Read), duration(t.Write)})
}

// UnmarshalJSON reads the output of MarshalJSON. Unknown keys are errors.
func (t *Timeouts) UnmarshalJSON(data []byte) error {
	var in timeoutsJSON
	if err := jsonread.UnmarshalStrict(data, &in); err != nil {
		return err
	}
	*t = Timeouts{
		Request: time.Duration(in.Request),
		Attempt: time.Duration(in.Attempt),
		Connect: time.Duration(in.Connect),
		Read:    time.Duration(in.Read),
		Write:   time.Duration(in.Write),
	}
	return nil
}

type retryJSON struct {
	Attempts      int      `json:"attempts,omitzero"`
	OnReset       bool     `json:"on_reset,omitzero"`
	OnTimeout     bool     `json:"on_timeout,omitzero"`
	OnStatus      []int    `json:"on_status,omitempty"`
	NonIdempotent bool     `json:"non_idempotent,omitzero"`
	Backoff       duration `json:"backoff,omitzero"`
	Within        duration `json:"within,omitzero"`
}

// MarshalJSON writes the fields that are set, with durations as text.
func (r Retry) MarshalJSON() ([]byte, error) {
	return json.Marshal(retryJSON{r.Attempts, r.OnReset, r.OnTimeout, r.OnStatus, r.NonIdempotent, duration(r.Backoff), duration(r.Within)})
}

// UnmarshalJSON reads the output of MarshalJSON. Unknown keys are errors.
func (r *Retry) UnmarshalJSON(data []byte) error {
	var in retryJSON
	if err := jsonread.UnmarshalStrict(data, &in); err != nil {
		return err
	}
	*r = Retry{in.Attempts, in.OnReset, in.OnTimeout, in.OnStatus, in.NonIdempotent, time.Duration(in.Backoff), time.Duration(in.Within)}
	return nil
}

type affinityJSON struct {
	Cookie   string   `json:"cookie,omitzero"`
	Path     string   `json:"path,omitzero"`
	Domain   string   `json:"domain,omitzero"`
	MaxAge   duration `json:"max_age,omitzero"`
	Secure   bool     `json:"secure,omitzero"`
	HTTPOnly bool     `json:"http_only,omitzero"`
	SameSite string   `json:"same_site,omitzero"`

	Expires       duration `json:"expires,omitzero"`
	SecureOverTLS bool     `json:"secure_over_tls,omitzero"`
}

// MarshalJSON writes the fields that are set, with durations as text.
func (a Affinity) MarshalJSON() ([]byte, error) {
	return json.Marshal(affinityJSON{
		Cookie:        a.Cookie,
		Path:          a.Path,
		Domain:        a.Domain,
		MaxAge:        duration(a.MaxAge),
		Secure:        a.Secure,
		HTTPOnly:      a.HTTPOnly,
		SameSite:      a.SameSite,
		Expires:       duration(a.Expires),
		SecureOverTLS: a.SecureOverTLS,
	})
}

// UnmarshalJSON reads the output of MarshalJSON. Unknown keys are errors.
func (a *Affinity) UnmarshalJSON(data []byte) error {
	var in affinityJSON
	if err := jsonread.UnmarshalStrict(data, &in); err != nil {
		return err
	}
	*a = Affinity{
		Cookie:        in.Cookie,
		Path:          in.Path,
		Domain:        in.Domain,
		MaxAge:        time.Duration(in.MaxAge),
		Secure:        in.Secure,
		HTTPOnly:      in.HTTPOnly,
		SameSite:      in.SameSite,
		Expires:       time.Duration(in.Expires),
		SecureOverTLS: in.SecureOverTLS,
	}
	return nil
}
