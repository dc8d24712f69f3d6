package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"time"
)

// runForMemory runs cmd and returns its peak resident memory in bytes, or 0 on other
// systems than Linux. It samples /proc, because the peak that wait reports includes
// that of the parent, which depends on the tests that ran before.
func runForMemory(cmd *exec.Cmd) (peak int64, err error) {
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	file, done := fmt.Sprintf("/proc/%d/status", cmd.Process.Pid), make(chan error)
	go func() { done <- cmd.Wait() }()
	for {
		select {
		case err := <-done:
			return peak, err
		case <-time.After(5 * time.Millisecond):
		}
		status, _ := os.ReadFile(file) // it is gone once the process has ended
		_, rest, _ := bytes.Cut(status, []byte("VmHWM:"))
		var kib int64
		fmt.Sscan(string(rest), &kib)
		peak = max(peak, kib<<10)
	}
}
