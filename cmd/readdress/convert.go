package main

// convert: what manifests say, in another form.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/convert"
	"github.com/readdress/readdress/cmd/readdress/internal/lint"
	"github.com/readdress/readdress/cmd/readdress/internal/term"
)

func runConvert(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var in inputs
	var opts convert.Options
	in.register(fs)
	in.registerBudget(fs)
	to := fs.String("to", "", "output `FORMAT`: "+strings.Join(convert.Forms(), ", "))
	fs.BoolVar(&opts.Verify, "verify", false, "compare with -mode compat, end with a verdict on each object, and exit with 1 unless all are equal")
	fs.Var(&opts.Gateway, "gateway", "attach the HTTPRoutes to the Gateway `[NAMESPACE/]NAME`")
	fs.Var(&opts.HTTP, "http-listener", "`NAME` of the Gateway's http listener (default: those on port 80)")
	fs.Var(&opts.HTTPS, "https-listener", "`NAME` of the Gateway's https listener (default: those on port 443)")
	fs.Var(&opts.Class, "gateway-class", "also write the Gateway, of this `CLASS`, with its certificates and ReferenceGrants")
	fs.Var(&opts.Certificate, "default-certificate", "give that Gateway the Secret `[NAMESPACE/]NAME` for hosts without a certificate")
	fs.Var(&opts.Target, "target", "write guards and limits for this `IMPLEMENTATION`, and use only its features: "+strings.Join(convert.Targets(), ", "))
	fs.BoolVar(&opts.MergeClasses, "merge-classes", false, "attach all ingress classes to one Gateway, instead of each to NAME-CLASS")
	requireProof := fs.Bool("require-proof", false, "like -verify, but also exit with 1 if an object is only sampled")
	asJSON := fs.Bool("json", false, "write JSON, with the output as one of its fields")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	in.files, opts.Verify = append(in.files, rest...), opts.Verify || *requireProof
	if err := checkConvert(*to, &opts); err != nil {
		return 0, err
	}
	read, err := in.options()
	if err != nil {
		return 0, err
	}
	config, err := in.load(env)
	if err != nil {
		return 0, err
	}
	if config.Rules != nil {
		return 0, fmt.Errorf("%s is a rule file, which has no routes to convert: name manifests", config.Rules.Name)
	}
	if config.Entries != nil {
		return 0, fmt.Errorf("%s, and only Kubernetes objects can be converted: name manifests", config.Entries.Describe())
	}
	if len(config.Sites) == 0 && lint.Faults(lint.Run(config)) == 0 {
		return 0, errors.New("there is nothing to convert: no Ingress, HTTPRoute or HTTPProxy has a route")
	}
	stop := term.Busy(env.stderr, "converting and comparing")
	result, err := convert.Run(*to, config, read, &opts)
	stop()
	if err != nil {
		return 0, err
	}
	var verdicts []*convert.Verdict
	if opts.Verify {
		verdicts = result.Verdicts()
	}
	if *asJSON {
		err = writeConversion(env, result, verdicts)
	} else if _, err = env.stdout.Write(result.Output); err == nil {
		err = lint.WriteText(env.stderr, result.Findings)
		writeRemarks(env.stderr, result, *to, opts.Verify, read.Compat)
		if opts.Verify {
			writeVerdicts(env.stderr, result, verdicts, *requireProof)
		}
	}
	if worst := result.Worst(verdicts); worst > convert.Sampled || worst == convert.Sampled && *requireProof {
		return exitFound, err
	}
	return exitOK, err
}

// checkConvert reports flags that do not go together.
func checkConvert(to string, opts *convert.Options) error {
	listeners, gateway := opts.HTTP != "" || opts.HTTPS != "", opts.Gateway.Name != ""
	switch {
	case to == "":
		return errors.New("no output format: set -to to one of " + strings.Join(convert.Forms(), ", "))
	case to != "httproute" && (listeners || gateway):
		return errors.New("-gateway, -http-listener and -https-listener require -to httproute")
	case to != "httproute" && opts.Target != "":
		return errors.New("-target requires -to httproute")
	case listeners && !gateway:
		return errors.New("-http-listener and -https-listener require -gateway")
	case opts.Class != "" && !gateway:
		return errors.New("-gateway-class requires -gateway")
	case opts.Certificate.Name != "" && opts.Class == "":
		return errors.New("-default-certificate requires -gateway-class")
	}
	return nil
}

// writeRemarks writes what holds for the whole output.
func writeRemarks(w io.Writer, result *convert.Result, form string, verify, compat bool) {
	if verify && len(result.Findings) > 0 {
		say(w, "")
	}
	for _, text := range result.Remarks {
		say(w, "note: %s", text)
	}
	if !verify {
		return
	}
	if len(result.Features) > 0 {
		say(w, "the implementation has to support: %s", strings.Join(result.Features, ", "))
	}
	if form == "bfe-data" {
		say(w, "not compared: BFE does not apply the rules of a host to a request whose Host has a final dot")
		say(w, "not compared: BFE lets a parameter without = or with escapes in its name, as in %s, past KeepQuery and the other actions that delete or rename", "?debug and ?tag%5B%5D=1")
		say(w, "not compared: BFE sends %s as a slash after it has added or trimmed a prefix", "%2F")
		say(w, "the output has only rewrites, so backends, redirects and headers are not compared")
	}
	if !compat && len(result.Differences) > 0 {
		say(w, "the output is compared with what the old controller does, which -mode compat follows more closely")
	}
}

// writeVerdicts writes the summary of -verify.
func writeVerdicts(w io.Writer, result *convert.Result, verdicts []*convert.Verdict, requireProof bool) {
	n := make(map[convert.Grade]int)
	for _, v := range verdicts {
		n[v.Grade()]++
		if v.Grade() != convert.Proved {
			say(w, "%v: %s: %s", v.Grade(), v.Object, v.Reason())
		}
	}
	equal := n[convert.Proved] + n[convert.Sampled]
	if n[convert.Sampled] > 0 && !requireProof {
		say(w, "an object without a proof counts as equal: -require-proof exits with 1 instead")
	}
	if n[convert.Proved] > 0 {
		say(w, "proved: %d of %s, apart from the notes and assuming that", n[convert.Proved], count(equal, "equal object", "equal objects"))
		for _, text := range result.Assumptions() {
			say(w, "  %s", text)
		}
	}
	say(w, "equal: %d, different: %d, needs a person: %d", equal, n[convert.Different], n[convert.NeedsPerson])
}

// writeConversion writes the JSON of a conversion. Without verdicts, it has no such fields.
func writeConversion(env *environment, result *convert.Result, verdicts []*convert.Verdict) error {
	type object struct {
		Object  string `json:"object"`
		Verdict string `json:"verdict"`
		Reason  string `json:"reason,omitempty"`
	}
	out := struct {
		Output      string            `json:"output"`
		Diagnostics []lint.Diagnostic `json:"diagnostics,omitempty"`
		Notes       []string          `json:"notes,omitempty"`
		Features    []string          `json:"features,omitempty"`
		Verdict     string            `json:"verdict,omitempty"`
		Objects     []object          `json:"objects,omitempty"`
		Assumptions []string          `json:"assumptions,omitempty"`
	}{Output: string(result.Output), Diagnostics: result.Findings, Notes: result.Remarks, Features: result.Features}
	for _, v := range verdicts {
		out.Objects = append(out.Objects, object{v.Object, v.Grade().String(), v.Reason()})
	}
	if verdicts != nil {
		out.Verdict, out.Assumptions = result.Worst(verdicts).String(), result.Assumptions()
	}
	return writeJSON(env, out)
}
