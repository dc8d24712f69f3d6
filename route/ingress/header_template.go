package ingress

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/route/ingress/internal/variable"
)

// A HeaderTemplate adds a header whose value depends on the request. To replace a
// header, also remove it with a [HeaderOp]. A proxy that does not know templates then
// sends neither the template nor the client's value. Package site expands templates.
//
// Value may contain these variables of nginx, as $name or ${name}:
//
//	scheme, host, server_port, request_method, request_uri, uri, args, query_string,
//	is_args, remote_addr, proxy_add_x_forwarded_for, http_NAME, cookie_NAME, arg_NAME,
//	request_id, req_id
//
// request_id is random, and req_id is the client's X-Request-ID or else the same.
// uri is the path after the entry's rules, and the others describe the client's
// request. Nothing is decoded or expanded twice. The header is left out if its value
// is empty, is longer than 32 KiB or has a control character. In a request, the
// variable of an identity header that the entry's guards set or withhold is empty.
type HeaderTemplate struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// String returns the name and the quoted value.
func (t HeaderTemplate) String() string { return fmt.Sprintf("%s %q", t.Name, t.Value) }

// These limits bound the work that one request can cause.
const (
	maxTemplates = 64
	maxVariables = 16
)

// Validate reports why [Build] would refuse t. Host, Upgrade and the other headers
// that control the connection cannot have templates.
func (t HeaderTemplate) Validate() error {
	if err := token.CheckField(t.Name, t.Value); err != nil {
		return err
	}
	if token.IsFraming(t.Name) {
		return fmt.Errorf("the proxy sets %s itself: leave it out", t.Name)
	}
	return checkVariables(t.Value)
}

func checkVariables(text string) error {
	if strings.Count(text, "$") > maxVariables {
		return fmt.Errorf("%.64q has more than %d variables: use fewer", text, maxVariables)
	}
	_, err := variable.Parse(text, variable.Any)
	return err
}

func (c *compiler) checkTemplates(key string, list []HeaderTemplate) {
	if len(list) > maxTemplates {
		c.fault(key, "there are %d headers: write at most %d", len(list), maxTemplates)
		return
	}
	for i, t := range list {
		if err := t.Validate(); err != nil {
			c.check(item(key, i), err)
		}
	}
}
