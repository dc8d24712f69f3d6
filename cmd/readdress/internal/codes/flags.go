package codes

import (
	"regexp"
	"strings"
)

// flagWording pairs what the library tells a Go programmer with what the tool
// tells its user. Of two phrases that begin alike, the longer comes first.
var flagWording = strings.NewReplacer(
	"in Options.Handled", "with -handled",
	"in Options.RedirectHosts", "with -allow-host",
	"in Options.AllowedHosts, or set AllowAnyHost", "with -allow-host",
	"in Options.AllowedHosts", "with -allow-host",
	"Options.Rewrite is", "an -allow-host value is",
	"in Cluster.Classes", "with -class NAME=DIALECT",
	"in WriteOptions.Sections", "with -http-listener and -https-listener, or attach by port with -gateway alone",
	"select one by its name", "select one with -configmap",
	"use Strict mode", "use -mode strict",
	"use Compat mode", "use -mode compat",
	"use Compat", "use -mode compat",

	// These have no flag.
	"Options.TryNextHost is not set", "only its routes are tried",
	"name it in ReadOptions.Sections", "add it to the list of sections",
	"make one with a constructor, such as rewrite.SetPath", "write one, such as setPath",
	"here rewrite.Input decides", "here the proxy decides",
	", or map their hook in the Sections option", "",
	", with rewrite.SetHost", "",
	"in Problem.Err", "in the message",
	" or through Cluster.Object", "",
	" with rewrite.Input", "",
	" (see route.Options.AnyDepthWildcard)", "",
	" Problem.Err is the *annotation.Error.", "",
	" With WriteOptions.SeedPrefix the rule is written anyway.", "",
)

// fieldWording is for batch, whose queries have fields in place of flags.
var fieldWording = strings.NewReplacer(
	"with -handled", "in the field handled",
	"with -allow-host", "in the field allowed_hosts",
	"with -class NAME=DIALECT", "in the field classes",
	"with -configmap", "in the field config_maps",
	"use -mode", "set the field mode to",
)

// piece matches a quoted string, or the text between two.
var piece = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[^"]+`)

// NameFlags rewords a message of the library to name the tool's flags instead of
// Go options. Quoted text comes from the user and is left alone.
func NameFlags(message string) string { return reword(flagWording, message) }

// NameFields is like [NameFlags], but names the fields of a batch query.
func NameFields(message string) string { return reword(fieldWording, NameFlags(message)) }

func reword(wording *strings.Replacer, message string) string {
	if wording.Replace(message) == message {
		return message
	}
	return piece.ReplaceAllStringFunc(message, func(s string) string {
		if s[0] == '"' {
			return s
		}
		return wording.Replace(s)
	})
}
