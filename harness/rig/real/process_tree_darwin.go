package real

import (
	"context"
	"fmt"
	"net/netip"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// macOS gives every orphan to launchd. So a subreaper leads a session, and the orphans in that session
// count as its children. An orphan that has begun a session of its own, as a daemon does, is lost.
// Nor is there a handle for a process: a pid is checked just before it gets a signal, not in the
// same instant.

// subreaperAttributes makes a subreaper the leader of a session.
func subreaperAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// leaveTerminal has nothing to do: a new session has no terminal.
func leaveTerminal() error { return nil }

func adoptOrphans() error { return nil }

// processesBelow lists the descendants of a process, among all other processes of this machine.
func processesBelow(int) (all []member) {
	const launchd = 1
	table, _ := unix.SysctlKinfoProcSlice("kern.proc.all")
	for i := range table {
		m := memberOf(&table[i])
		if m.parent == launchd {
			if leader, err := unix.Getsid(m.pid); err == nil && leader != m.pid {
				m.parent = leader
			}
		}
		all = append(all, m)
	}
	return all
}

// lookUp returns the process that has pid now.
func lookUp(pid int) (m member, ok bool) {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", pid)
	if err != nil {
		return m, false
	}
	return memberOf(info), true
}

func memberOf(info *unix.KinfoProc) member {
	const stopped, zombie = 4, 5 // SSTOP and SZOMB in sys/proc.h
	return member{
		pid:    int(info.Proc.P_pid),
		parent: int(info.Eproc.Ppid),
		born:   info.Proc.P_starttime.Nano(),
		halted: info.Proc.P_stat == stopped || info.Proc.P_stat == zombie,
	}
}

// listeners returns the pids that hold a socket which listens on port. complete is false if lsof
// has not answered.
func listeners(_ []member, port int) (pids map[int]bool, complete bool) {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "/usr/sbin/lsof", "-nP", "-t", fmt.Sprintf("-iTCP:%d", port), "-sTCP:LISTEN").Output()
	pids = map[int]bool{}
	for word := range strings.FieldsSeq(string(out)) {
		if pid, err := strconv.Atoi(word); err == nil {
			pids[pid] = true
		}
	}
	return pids, err == nil
}

// listeningAddrs finds nothing, since macOS has no /proc.
func listeningAddrs([]member) (addrs map[int][]netip.AddrPort, complete bool) { return nil, false }
