package split

import "github.com/readdress/readdress/internal/inspect/insplit"

func init() { insplit.Validity = func(picker any) []bool { return picker.(*Picker).validity() } }

// validity says for each backend whether it is valid. Package splithttp needs that, and users have their own list.
func (p *Picker) validity() []bool {
	valid := make([]bool, len(p.members))
	for i := range valid {
		valid[i] = p.isValid(i)
	}
	return valid
}
