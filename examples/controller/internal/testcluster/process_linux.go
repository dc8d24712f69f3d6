package testcluster

import "syscall"

// dieWithParent also gives the process a group of its own, so that Ctrl-C reaches
// only the parent, which can then stop its children in order.
func dieWithParent() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}
