package golden

import (
	"testing"

	"github.com/readdress/readdress/internal/test/stored"
)

// TestExpectations covers what the keys of a case do, so this test only reads the tables.
func TestStoredTables(t *testing.T) {
	type meaning struct {
		Table              *Table
		Enforces, IsDropIn bool
	}
	tables := stored.Open(t, "testdata/stored/*.yaml", func(data []byte) (meaning, error) {
		table, err := Parse("table", data)
		if err != nil {
			return meaning{}, err
		}
		return meaning{table, table.Enforces(), table.IsDropIn()}, nil
	})
	stored.AssertComplete(t, tables, nil)
}
