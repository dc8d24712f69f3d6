package ingress

import "github.com/readdress/readdress/internal/inspect"

// An inspector implements the functions of route/ingress/internal/iningress, which documents them.
type inspector struct{}

func init() { inspect.Register(inspector{}) }

func (inspector) ProtectJoined(t *Translation, others []Entry, c *Cluster, addToLast lastTable) {
	t.protectTable(others, c, addToLast)
}

func (inspector) HasForeignExpression(c *Cluster, host string) bool {
	return c != nil && c.foreignExpressions != nil && c.foreignExpressions()[host]
}
