package visibility

// This file indexes policies by label, so that Resolve need not evaluate them
// all.
//
// A policy with an In or Exists requirement can match only a namespace that has
// that label. Each policy is therefore listed under one such requirement, and
// is evaluated only if the namespace meets it.

// A keyPolicies lists the policies that are indexed under one label key, as
// ascending indexes in Resolver.policies.
type keyPolicies struct {
	exists []int32            // policies that accept any value
	values map[string][]int32 // policies by the value that they require
}

// maxLinearPolicies is the number of policies up to which evaluating them all
// is faster than using an index.
const maxLinearPolicies = 4

// indexPolicies lists each policy under its most selective In or Exists
// requirement, which is the one that the fewest other policies share. Policies
// without one go to r.unindexed.
func (r *Resolver) indexPolicies() {
	type label struct{ key, value string }
	labelUses := make(map[label]int) // number of requirements that accept each label
	keyUses := make(map[string]int)
	for i := range r.policies {
		for _, req := range r.policies[i].requires {
			if req.operator == In {
				for _, value := range req.acceptedValues() {
					labelUses[label{req.key, value}]++
				}
			}
			keyUses[req.key]++
		}
	}
	r.byLabelKey = make(map[string]*keyPolicies)
	for i := range r.policies {
		p := &r.policies[i]
		if p.neverMatches {
			continue
		}
		best, bestCost := -1, 0
		for j, req := range p.requires {
			cost := 0
			switch req.operator {
			case In:
				for _, value := range req.acceptedValues() {
					cost += labelUses[label{req.key, value}]
				}
			case Exists:
				cost = keyUses[req.key]
			default:
				continue
			}
			if best < 0 || cost < bestCost {
				best, bestCost = j, cost
			}
		}
		if best < 0 || len(r.policies) <= maxLinearPolicies {
			r.unindexed = append(r.unindexed, int32(i))
			continue
		}
		r.indexUnder(&p.requires[best], int32(i))
	}
}

// indexUnder lists a policy under every label that satisfies req.
func (r *Resolver) indexUnder(req *requirement, policy int32) {
	indexed := r.byLabelKey[req.key]
	if indexed == nil {
		indexed = &keyPolicies{values: make(map[string][]int32)}
		r.byLabelKey[req.key] = indexed
	}
	if req.operator == Exists {
		indexed.exists = append(indexed.exists, policy)
		return
	}
	for _, value := range req.acceptedValues() {
		indexed.values[value] = append(indexed.values[value], policy)
	}
}

// acceptedValues returns the values of an In requirement.
func (r *requirement) acceptedValues() []string {
	if r.values == nil {
		return []string{r.value}
	}
	return r.values
}

// firstMatchForLabel is firstMatch over the policies that are indexed under a
// label with the given value.
func (r *Resolver) firstMatchForLabel(indexed *keyPolicies, value string, best int32, labels map[string]string) int32 {
	best = r.firstMatch(indexed.exists, best, labels)
	return r.firstMatch(indexed.values[value], best, labels)
}

// firstMatch returns the first policy in list that matches and precedes best,
// or best if there is none.
func (r *Resolver) firstMatch(list []int32, best int32, labels map[string]string) int32 {
	for _, i := range list {
		if i >= best {
			break
		}
		if allHold(r.policies[i].requires, labels) {
			return i
		}
	}
	return best
}
