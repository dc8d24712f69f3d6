// Package mesh connects an Istio mesh configuration to its file and to requests.
package mesh

import (
	"errors"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/visibility"
)

// Fields are the places in a document where the paths of package visibility can start.
var Fields = []string{"serviceEntryVisibility", "spec.meshConfig.serviceEntryVisibility", "spec.meshConfig"}

// Locate turns the errors of the configuration in d into joined [document.Error]
// values. It returns any other error unchanged.
func Locate(d *document.Single, err error) error {
	faults, ok := errors.AsType[visibility.Errors](err)
	if !ok {
		return err
	}
	var list []error
	for _, f := range faults {
		list = append(list, &document.Error{Position: d.Locate(f.Path, Fields...), Detail: f.Error()})
	}
	return errors.Join(list...)
}

// Explain adds to x whether a client in a namespace can see the host of r and its backends.
func Explain(m *engine.Mesh, c *engine.Config, x *engine.Explanation, r *engine.Request, namespace string) error {
	a, err := c.Run(r)
	if err != nil {
		return err
	}
	var addresses []string
	for _, t := range a.Targets {
		addresses = append(addresses, t.Address)
	}
	m.Explain(x, r.Host(), addresses, namespace)
	return nil
}
