package main

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// issue writes a certificate and its key to one file.
func issue(t *testing.T, commonName string, hosts ...string) (file string) {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: commonName}, DNSNames: hosts}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	file = filepath.Join(t.TempDir(), commonName+".pem")
	write(t, file, string(slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))))
	return file
}

func TestCertificatesAreChosenByName(t *testing.T) {
	args := []string{"-listen-tls", "127.0.0.1:0"}
	for _, file := range []string{
		issue(t, "first", "a.example", "both.example"), issue(t, "wildcard", "*.a.example"), issue(t, "common.example"),
		filepath.Join(t.TempDir(), "missing.pem"), issue(t, "last", "b.example", "both.example"),
	} {
		args = append(args, "-cert", file, "-key", file)
	}
	_, _, stdout, _ := startProgram(t, args...)
	addr := strings.TrimPrefix(stdout.next(t), "listening on https://")
	for name, want := range map[string]string{
		"A.example": "first", "x.a.example": "wildcard", "common.example": "common.example",
		"b.example": "last", "both.example": "last", "other.example": "last", "": "last",
	} {
		conn, err := tls.Dial("tcp", addr, &tls.Config{ServerName: name, InsecureSkipVerify: true})
		require.NoError(t, err, name)
		assert.Equal(t, want, conn.ConnectionState().PeerCertificates[0].Subject.CommonName, name)
		conn.Close()
	}
}

func TestCheckOfCertificates(t *testing.T) {
	manifest, a, b := filepath.Join(t.TempDir(), "entries.yaml"), issue(t, "a"), issue(t, "b")
	alsoA := issue(t, "also", "c", "A")
	write(t, manifest, "- upstream: a:80")
	for _, tt := range []struct {
		flags  []string
		status int
		stderr string // an expression
	}{
		{[]string{"-cert", a, "-cert", b, "-key", a, "-key", b}, 0, `^$`},
		{[]string{"-cert", a, "-key", a, "-cert", alsoA, "-key", alsoA}, 0, `^warning: .*a\.pem and .*also\.pem are both for "a".*\n$`},
		{[]string{"-cert", a, "-key", a, "-cert", a, "-key", a}, 0, `^$`},
		{[]string{"-cert", a, "-cert", b, "-key", b}, 0, `^warning: there are 2 of -cert and 1 of -key, so only the last`},
		{[]string{"-cert", a, "-key", b, "-cert", b, "-key", b}, 1, `does not match .*a\.pem and .*b\.pem`},
		{[]string{"-cert", a, "-key", a, "-cert", "", "-key", ""}, 0, `^$`},
	} {
		cmd := program(append(tt.flags, "-once", "-manifest", manifest)...)
		stderr, _ := cmd.CombinedOutput()
		assert.Equal(t, tt.status, cmd.ProcessState.ExitCode(), tt.flags)
		assert.Regexp(t, tt.stderr, string(stderr))
	}
}

func TestReloadOfCertificates(t *testing.T) {
	files := []string{issue(t, "a"), issue(t, "b")}
	s := &settings{manifest: filepath.Join(t.TempDir(), "entries.yaml"), loader: newLoader(), certs: files, keys: files}
	write(t, s.manifest, "- upstream: a:80")
	var stderr bytes.Buffer
	logger := log.New(&stderr, "", 0)
	certs, err := s.certificates(logger)
	require.NoError(t, err)
	before := certs.store.Load()

	require.NoError(t, os.Remove(files[0]))
	s.reload(sitehttp.New(nil, nil), certs, logger)
	assert.Same(t, before.Lookup("a"), certs.store.Load().Lookup("a"))
	assert.NotSame(t, before.Lookup("b"), certs.store.Load().Lookup("b"))
	assert.Contains(t, stderr.String(), "the old certificate stays\nreloaded\n")
}
