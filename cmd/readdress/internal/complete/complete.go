// Package complete generates the tool's completion scripts.
package complete

import (
	"fmt"
	"strings"
)

// A Command is a subcommand of the tool.
type Command struct {
	Name, Usage string
	Flags       []Flag
	Args        Values
}

// A Flag is a flag of a command. Its name includes the dash.
type Flag struct {
	Name, Usage string
	Value       *Values // nil if the flag takes none
}

// Values are the candidates for an argument. The zero Values offer nothing.
type Values struct {
	Files bool
	Words []string // without spaces or characters that are special to a shell
}

// Shells returns the names that [Script] accepts.
func Shells() []string { return []string{"bash", "zsh", "fish"} }

// Script returns the completion script for a shell.
func Script(shell string, commands []Command) (string, error) {
	switch shell {
	case "bash":
		return bash(commands), nil
	case "zsh":
		return zsh(commands), nil
	case "fish":
		return fish(commands), nil
	}
	return "", fmt.Errorf("unknown shell %q: write one of %s", shell, strings.Join(Shells(), ", "))
}

// quote returns s as one word for bash or zsh.
func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// The script needs neither the bash-completion package nor bash 4, which macOS
// lacks. Bash splits -flag=value into three words.
const bashScript = `# Add to ~/.bashrc: eval "$(readdress completion bash)"
_readdress() {
	local command= word=$2 previous=$3 words
	((COMP_CWORD > 1)) && command=${COMP_WORDS[1]}
	[[ $previous == = ]] && previous=${COMP_WORDS[COMP_CWORD-2]}
	COMPREPLY=()
	case $command,${previous/#--/-},$word in
%s	,*) words=%s ;;
	esac
	compopt +o default 2>/dev/null
	COMPREPLY=($(compgen -W "$words" -- "$word"))
}
complete -o default -F _readdress readdress
`

func bash(commands []Command) string {
	var cases strings.Builder
	offer := func(pattern string, v Values) {
		action := "words=" + quote(strings.Join(v.Words, " "))
		if v.Files {
			action = "return"
		}
		fmt.Fprintf(&cases, "\t%s) %s ;;\n", pattern, action)
	}
	var names []string
	for _, c := range commands {
		names = append(names, c.Name)
		var flags []string
		for _, f := range c.Flags {
			flags = append(flags, f.Name)
			if f.Value != nil {
				offer(c.Name+","+f.Name+",*", *f.Value)
			}
		}
		offer(c.Name+",*,-*", Values{Words: flags})
		offer(c.Name+",*", c.Args)
	}
	return fmt.Sprintf(bashScript, &cases, quote(strings.Join(names, " ")))
}

const zshScript = `#compdef readdress
# Save as _readdress in $fpath, or add to ~/.zshrc after compinit:
# eval "$(readdress completion zsh)"
_readdress() {
	local -a subcommands=(
%s	)
	if ((CURRENT == 2)); then
		_describe command subcommands
		return
	fi
	shift words
	((CURRENT--))
	case $words[1] in
%s	esac
}
if [[ $funcstack[1] == _readdress ]]; then
	_readdress "$@"
else
	compdef _readdress readdress
fi
`

func zsh(commands []Command) string {
	escape := strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, ":", `\:`).Replace
	action := func(v Values) string {
		if v.Files {
			return ":file:_files"
		}
		return ":value:(" + strings.Join(v.Words, " ") + ")"
	}
	var names, cases strings.Builder
	for _, c := range commands {
		fmt.Fprintf(&names, "\t\t%s\n", quote(c.Name+":"+c.Usage))
		fmt.Fprintf(&cases, "\t%s) _arguments -S \\\n", c.Name)
		for _, f := range c.Flags {
			spec := "[" + escape(f.Usage) + "]"
			if f.Value != nil {
				spec = "=" + spec + action(*f.Value)
			}
			fmt.Fprintf(&cases, "\t\t%s \\\n", quote("*"+f.Name+spec))
		}
		fmt.Fprintf(&cases, "\t\t%s ;;\n", quote("*"+action(c.Args)))
	}
	return fmt.Sprintf(zshScript, &names, &cases)
}

const fishScript = `# Save as ~/.config/fish/completions/readdress.fish
function __readdress_command
	set -l words (commandline -opc)
	test "$words[2]" = "$argv"
end
`

func fish(commands []Command) string {
	escape := strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace
	offer := func(v Values) string {
		if v.Files {
			return "-F"
		}
		return "-f -a '" + strings.Join(v.Words, " ") + "'"
	}
	var b strings.Builder
	b.WriteString(fishScript)
	for _, c := range commands {
		fmt.Fprintf(&b, "\ncomplete -c readdress -n __readdress_command -f -a %s -d '%s'\n", c.Name, escape(c.Usage))
		prefix := "complete -c readdress -n '__readdress_command " + c.Name + "'"
		fmt.Fprintln(&b, prefix, offer(c.Args))
		for _, f := range c.Flags {
			fmt.Fprintf(&b, "%s -o %s -d '%s'", prefix, f.Name[1:], escape(f.Usage))
			if f.Value != nil {
				b.WriteString(" -r " + offer(*f.Value))
			}
			b.WriteByte('\n')
		}
	}
	return b.String()
}
