package manifests

// This file decides when diff has to compare an item of a kustomization's vars. That depends on the users of the
// variable, which are the objects in which $(NAME) stands. Most variables are used only by the workloads of backends.

import (
	"regexp"
	"slices"

	"github.com/readdress/readdress/internal/document"
)

// variableUse matches $(NAME), which kustomize replaces with the value of an item of vars.
var variableUse = regexp.MustCompile(`\$\(([^()]+)\)`)

// variableUsers describes the users of one variable.
type variableUsers struct {
	isRead  bool     // this package reads one of them, and it is no mere Secret or ConfigMap of a backend
	targets []target // all of them, or only the empty target if they are more than maxUsers
}

// maxUsers keeps the records for diff from growing with the product of variables and users.
const maxUsers = 32

func (u *variableUsers) add(targets []target) {
	for _, t := range targets {
		switch {
		case slices.Contains(u.targets, target{}): // the variable is always compared already
			return
		case slices.Contains(u.targets, t):
		case len(u.targets) == maxUsers:
			u.targets = []target{{}}
		default:
			u.targets = append(u.targets, t)
		}
	}
}

// addVariables turns each variable that may be used into an unknown or a targeted field. It needs the objects,
// the fragments and the departures to have been recorded.
func (f *folder) addVariables(all []*kustomization) {
	if !slices.ContainsFunc(all, func(k *kustomization) bool { return k.variables != nil }) {
		return
	}
	byName := f.usersOfVariables(all)
	hasCharts := slices.ContainsFunc(all, func(k *kustomization) bool { return k.hasCharts })
	mayHaveUnseenUsers := hasCharts || f.set.forTool().LacksResources
	for _, k := range all {
		for _, v := range k.variables {
			switch users := byName[field(v.value, "name").Text()]; {
			case users.isRead:
				k.unknown = append(k.unknown, v)
			case mayHaveUnseenUsers:
				k.addAlwaysCompared(v.place, v.value, "")
			case users.targets != nil:
				k.targeted = append(k.targeted, targetedField{v, users.targets})
			}
		}
	}
}

// usersOfVariables returns the users by the name of the variable. It searches the
// objects, and also what patches, generators and other parts of kustomizations put into them.
func (f *folder) usersOfVariables(all []*kustomization) map[string]variableUsers {
	byName := make(map[string]variableUsers)
	// search returns a function that adds the given users to each variable in a text.
	search := func(isRead bool, targets ...target) func(text string) {
		var few variableUsers // without repeats, and no more than maxUsers
		few.add(targets)
		return func(text string) {
			for _, use := range variableUse.FindAllStringSubmatch(text, -1) {
				users := byName[use[1]]
				users.isRead = users.isRead || isRead
				users.add(few.targets)
				byName[use[1]] = users
			}
		}
	}
	for _, o := range f.set.objects {
		isData := o.Ref.Kind == "Secret" || o.Ref.Kind == "ConfigMap" && dialectOfName(o.Ref.Name) == ""
		eachText(o.root(), search(isKnown(o.Ref) && !isData, target{o.Ref.Kind, o.Ref.Name}))
	}
	for _, k := range all {
		for _, t := range k.targeted {
			eachText(t.value, search(false, t.targets...))
		}
	}
	for _, fragment := range f.set.forTool().Fragments {
		var targets []target
		for _, ref := range fragment.Targets {
			targets = append(targets, target{ref.Kind, ref.Name})
		}
		if targets != nil { // otherwise the file merely lies in the folder
			search(false, targets...)(fragment.Text())
		}
	}
	return byName
}

// eachText calls visit with the text of n, and with that of each value in it.
func eachText(n *document.Node, visit func(text string)) {
	visit(n.Text())
	for item := range n.Items() {
		eachText(item, visit)
	}
	for _, value := range n.Members() {
		eachText(value, visit)
	}
}
