package main

// The play command serves the playground on loopback.

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/readdress/readdress/cmd/readdress/internal/play"
	"github.com/readdress/readdress/cmd/readdress/internal/play/web"
	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// playPort is fixed so that a link works for everyone who runs the command.
const playPort = 7323

func runPlay(env *environment, fs *flag.FlagSet, args []string) (int, error) {
	var in inputs
	in.register(fs)
	fs.BoolVar(&in.enforce, "enforce", false, enforceUsage)
	port := fs.Int("port", playPort, "listen on this `PORT` of 127.0.0.1; a free one is used for 0, or if the default is taken")
	rest, err := parse(fs, args)
	if err != nil {
		return 0, err
	}
	if _, err := in.options(); err != nil {
		return 0, err
	}
	files, err := readTexts(env, append(in.files, rest...))
	if err != nil {
		return 0, err
	}
	opts := play.Options{
		Mode: cmp.Or(in.mode, "strict"), Classes: in.classes.String(), ConfigMaps: in.configs.String(),
		Handled: in.handled.String(), AllowHosts: in.hosts.String(),
	}
	if in.enforce {
		opts.Enforce = "on"
	}
	handler, err := web.NewHandler(play.Source{Files: files, Options: opts})
	if err != nil {
		return 0, err
	}
	listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", *port))
	if err != nil && *port == playPort {
		listener, err = net.Listen("tcp", "127.0.0.1:0")
	}
	if err != nil {
		return 0, fmt.Errorf("%w: choose another -port, or 0 for a free one", err)
	}
	defer listener.Close()

	server := &http.Server{Handler: handler, ReadTimeout: time.Minute}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, func() { server.Close() })
	if _, err := fmt.Fprintln(env.stdout, handler.URL(listener.Addr())); err != nil {
		return 0, err
	}
	fmt.Fprintln(env.stderr, "Open this URL in a browser. Edits there do not change your files. Press Ctrl+C to stop.")
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return 0, err
	}
	return exitOK, nil
}

// readTexts reads files and folders for the editor, each file once. Syntax errors
// are left for the page to show.
func readTexts(env *environment, paths []string) ([]play.File, error) {
	var files []play.File
	seen := make(map[string]bool)
	for _, path := range paths {
		names, err := manifestFiles(env, path)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			id, err := filepath.Abs(name)
			if err != nil {
				return nil, err
			}
			if target, err := filepath.EvalSymlinks(id); err == nil {
				id = target
			}
			if seen[id] {
				continue
			}
			seen[id] = true
			data, err := readFile(env, name)
			if err != nil {
				return nil, err
			}
			text := strings.Join(document.Lines(data), "\n") // a text area knows only line feeds
			if !utf8.ValidString(text) {
				return nil, fmt.Errorf("%s is not UTF-8: save the file as UTF-8", name)
			}
			files = append(files, play.File{Name: filepath.ToSlash(filepath.Clean(name)), Text: text})
		}
	}
	return files, nil
}

// manifestFiles returns path itself or, for a folder, the files in it that the
// other commands take for manifests, in the order in which they read them.
func manifestFiles(env *environment, path string) ([]string, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return []string{path}, nil
	}
	var names []string
	set := &manifests.Set{Survey: true}
	for _, err := range split(set.ReadPath(path)) {
		if broken, ok := errors.AsType[*manifests.Error](err); ok && broken.Position.Line > 0 {
			names = append(names, broken.Position.File)
		} else if err != nil {
			return nil, err
		}
	}
	for _, o := range set.Objects() {
		names = append(names, o.Position().File)
	}
	for _, p := range set.Problems {
		switch {
		case p.Code == manifests.CodeUnrendered, p.Code == manifests.CodeUnreadable && p.Severity == ingress.Note:
			say(env.stderr, "%v: %s", p.Position, p.Detail)
		case p.Code != manifests.CodeKind || p.Source.Kind != "":
			names = append(names, p.Position.File)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) })
	return slices.Compact(names), nil
}
