package main

// explain: what becomes of a request, and why.

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/mesh"
	"github.com/readdress/readdress/cmd/readdress/internal/report"
)

func runExplain(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var in inputs
	var headers, responses list
	in.register(fs)
	in.registerBudget(fs)
	in.registerEnforce(fs)
	address := fs.String("client", "", "let the policies decide on a client's IP `ADDRESS`; implies -enforce")
	method := fs.String("X", "GET", "HTTP `METHOD` of the request")
	fs.Var(&headers, "H", "add the request header `'NAME: VALUE'` (repeatable)")
	port := fs.Int("listen-port", 0, "listener `PORT` that receives the request")
	key := fs.String("key", "", "pick a backend by hashing `TEXT`, such as a session cookie")
	fs.Var(&responses, "response", "reverse-map the response header `'NAME: VALUE'`, such as Location or Set-Cookie (repeatable)")
	meshFile := fs.String("visibility", "", "check service visibility with the Istio mesh configuration or serviceEntryVisibility in `FILE`")
	client := fs.String("client-namespace", "", "`NAMESPACE` of the client, for -visibility")
	plane := fs.String("data-plane", "ambient", "`KIND` of the client's proxy, for -visibility: ambient, sidecar or gateway")
	asJSON := fs.Bool("json", false, "write JSON")
	asMarkdown := fs.Bool("markdown", false, "write Markdown")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if len(rest) == 0 {
		return 0, errors.New("missing URL: add one after the files")
	}
	last := len(rest) - 1
	for _, file := range rest[:last] {
		if engine.HasScheme(file) {
			return 0, fmt.Errorf("%q is not a file: give exactly one URL, after the files", file)
		}
	}
	if _, err := os.Stat(rest[last]); err == nil && !engine.HasScheme(rest[last]) {
		return 0, fmt.Errorf("missing URL: %q is a file: add a URL after it, or write http://%[1]s if you mean a host", rest[last])
	}
	in.files = append(in.files, rest[:last]...)
	if *asJSON && *asMarkdown {
		return 0, errors.New("-json and -markdown are mutually exclusive")
	}
	request, err := requestOf(*method, headers, *port)
	if err != nil {
		return 0, err
	}
	request.URL, request.Key = rest[last], *key
	if request.Client, err = engine.ParseClient(*address); err != nil {
		return 0, fmt.Errorf("-%w", err)
	}
	in.enforce = in.enforce || *address != ""
	back, err := parseHeaders("-response", responses)
	if err != nil {
		return 0, err
	}
	config, err := in.loadPartly(env)
	if err != nil {
		return 0, err
	}
	config.AsGateway()
	x, err := config.Explain(&request)
	if err != nil {
		return 0, err
	}
	if err := config.ExplainBack(x, &request, back); err != nil {
		return 0, err
	}
	if *meshFile != "" {
		if err := explainVisibility(env, config, x, &request, *meshFile, *client, *plane); err != nil {
			return 0, err
		}
	} else if *client != "" {
		return 0, errors.New("-client-namespace requires -visibility FILE")
	} else if *plane != "ambient" {
		return 0, errors.New("-data-plane requires -visibility FILE")
	}
	found := lint.Explain(config, x, lint.Run(config))
	switch {
	case *asJSON:
		x.EscapeBytes()
		return exitOK, writeJSON(env, struct {
			*engine.Explanation
			Diagnostics []lint.Diagnostic `json:"diagnostics,omitempty"`
		}{x, found})
	case *asMarkdown:
		return exitOK, report.Markdown(env.stdout, x, found)
	}
	if err := report.Text(env.stdout, x); err != nil {
		return 0, err
	}
	if config.Rules != nil { // these are about the whole file, not about the request
		return exitOK, lint.WriteFolded(env.stdout, found, "-json")
	}
	return exitOK, lint.WriteText(env.stdout, found)
}

// requestOf returns a request of the flags that say what it is.
func requestOf(method string, headers []string, port int) (r engine.Request, err error) {
	r = engine.Request{Method: method, ListenerPort: port}
	if method == "" {
		return r, errors.New("-X is empty: write a method such as GET")
	}
	if r.Headers, err = parseHeaders("-H", headers); err == nil {
		err = r.Check()
	}
	return r, err
}

func parseHeaders(name string, values []string) ([]engine.Header, error) {
	var out []engine.Header
	for _, v := range values {
		h, err := engine.ParseHeader(v)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		out = append(out, h)
	}
	return out, nil
}

func writeJSON(env *environment, v any) error {
	enc := json.NewEncoder(env.stdout)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

func explainVisibility(env *environment, c *engine.Config, x *engine.Explanation, r *engine.Request, file, client, plane string) error {
	if err := checkChoice("-data-plane", plane, engine.DataPlanes()); err != nil {
		return err
	}
	if c.Rules != nil {
		return fmt.Errorf("-visibility requires manifests, and %s is a rule file", c.Rules.Name)
	}
	engine.CheckExportTo(c.Set)
	m, _, err := loadMesh(env, file, c.Set, plane)
	if err != nil {
		return err
	}
	return mesh.Explain(m, c, x, r, client)
}
