package live

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Patience is how long a server may take to listen, and to answer: a minute is
// long on the busiest machine, and one that has ended is not waited for.
const Patience = time.Minute

// attributes are those of a server's process, where there is anything to say.
var attributes *syscall.SysProcAttr

// Start writes config to a file of dir, runs the program on it until the test
// ends, and waits until it listens on addr. %s in args is the file.
func Start(t testing.TB, addr, dir, config, path string, args ...string) *os.Process {
	t.Helper()
	file := filepath.Join(dir, "server.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "%s", file)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Dir = dir
	cmd.SysProcAttr = attributes
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 5 * time.Second
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		cancel()
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		cmd.Wait() // an interrupted program may end with any status
		close(ended)
	}()
	t.Cleanup(func() {
		cancel()
		<-ended
		if t.Failed() {
			t.Logf("%s ended with %v, and printed:\n%s", path, cmd.ProcessState, output.String())
		}
	})
	for deadline := time.Now().Add(Patience); ; time.Sleep(20 * time.Millisecond) {
		conn, err := net.Dial("tcp", addr)
		if err == nil {
			conn.Close()
			return cmd.Process
		}
		select {
		case <-ended:
		default:
			if time.Now().Before(deadline) {
				continue
			}
		}
		t.Fatalf("%s does not listen: %v\n%s", path, err, config)
	}
}

// StartNginx runs the nginx at path, with servers in its http block.
func StartNginx(t testing.TB, addr, servers, path string) *os.Process {
	t.Helper()
	dir := t.TempDir()
	var config strings.Builder
	config.WriteString("daemon off;\nmaster_process off;\npid " + dir + "/pid;\nerror_log stderr;\n" +
		"events { worker_connections 64; }\nhttp {\naccess_log off;\nserver_names_hash_bucket_size 128;\n")
	for _, temp := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		fmt.Fprintf(&config, "%s_temp_path %s/%s;\n", temp, dir, temp)
	}
	return Start(t, addr, dir, config.String()+servers+"}\n", path, "-p", dir, "-c", "%s", "-e", "stderr")
}
