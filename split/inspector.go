package split

import "github.com/readdress/readdress/internal/inspect/insplit"

func init() { insplit.Backends = func(p any) ([]string, []bool) { return p.(*Picker).describe() } }

// describe returns the name and the validity of each backend. Package splithttp needs those, and users have their own list.
func (p *Picker) describe() (names []string, valid []bool) {
	for i, m := range p.members {
		names, valid = append(names, m.name), append(valid, p.isValid(i))
	}
	return names, valid
}
