package sitehttp

// InUse returns what is taken of the quotas for requests, connections, memory and disk.
// The connections include those that linger.
func (h *Handler) InUse() [4]int64 {
	return [...]int64{h.requests.used.Load(), h.conns.used.Load() + h.Lingering(), h.storage.memory.used.Load(), h.storage.disk.used.Load()}
}

// Lingering returns the number of connections that were closed, but wait for their clients.
func (h *Handler) Lingering() int64 { return h.lingering.Load() }
