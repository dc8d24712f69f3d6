package split

import "github.com/readdress/readdress/internal/inspect/insplit"

func init() { insplit.Backends = func(p any) any { return p.(*Picker).backends() } }

// backends returns the list that p was made from. Package splithttp needs that, and users have their own.
func (p *Picker) backends() (list []Backend) {
	for i, m := range p.members {
		list = append(list, Backend{Name: m.name, Weight: m.weight, Invalid: !p.isValid(i)})
	}
	return list
}
