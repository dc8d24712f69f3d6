// Package yamlfiles writes a configuration in the ways of which yaml.Unmarshal reads only a part, and in
// harmless ways that resemble those. Each loader that users copy is tested with them.
package yamlfiles

// A File is one way to write a configuration of two parts.
type File struct {
	Name, Text string
	Complaint  string // what a loader's message has to contain, or "" if it has to read both parts
}

// The complaints.
const (
	Second      = "join the documents, or delete the second if it is not meant to apply"
	Indentation = "indented less than the first"
)

// Empty returns files without a document.
func Empty() []string { return []string{"", "\n", "# a comment\n"} }

// OfList takes two items in flow style, such as "{path: /a}".
func OfList(a, b string) []File {
	return append(ofLines("- "+a+"\n", "- "+b+"\n"),
		File{"a bracket that closes early", "[" + a + "],\n" + b + "]\n", Indentation},
		File{"a list behind an empty one", "[]\n---\n- " + b + "\n", Second},
	)
}

// OfMapping takes two keys with their values in flow style, such as "rules: []".
func OfMapping(a, b string) []File {
	return append(ofLines(a+"\n", b+"\n"),
		File{"a brace that closes early", "{" + a + "},\n" + b + "}\n", Indentation},
		File{"a mapping behind an empty one", "{}\n---\n" + b + "\n", Second},
	)
}

func ofLines(a, b string) []File {
	return []File{
		{"one document", a + b, ""},
		{"an indented document", "  " + a + "  " + b, ""},
		{"a leading ---", "---\n" + a + b, ""},
		{"a comment between two leading ---", "---\n# a comment\n---\n" + a + b, ""},
		{"a final ---", a + b + "---\n", ""},
		{"a final ...", a + b + "...\n", ""},
		{"several empty documents at the end", a + b + "---\n# a comment\n---\nnull\n---", ""},
		{"a second document", a + "---\n" + b, Second},
		{"a second document of another kind", a + "---\nparked: true\n", Second},
		{"a document behind an empty one", a + "---\n---\n" + b, Second},
		{"a line with less indentation", "  " + a + b, Indentation},
	}
}
