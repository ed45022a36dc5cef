package real

import (
	"encoding/binary"
	"encoding/hex"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"zeyrho/harness/util/procfs"
	"zeyrho/harness/util/slicesx"
)

// subreaperAttributes is like attributes, but lets a subreaper outlive the harness: it has to clean up.
func subreaperAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// leaveTerminal gives up the controlling terminal, which would stop a background job that touches it.
//
// A new session would do that too. But Linux may share the processors out by session, and the
// harness, which carries every message, would then fall behind the nodes on a busy machine.
func leaveTerminal() error {
	terminal, err := unix.Open("/dev/tty", unix.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil // there is none
	}
	defer unix.Close(terminal)
	return unix.IoctlSetInt(terminal, unix.TIOCNOTTY, 0)
}

// adoptOrphans makes this process the parent of every descendant whose own parent ends.
func adoptOrphans() error { return unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// listsChildren reports whether this kernel lists each thread's children. That is much quicker than
// reading about every process of the machine.
var listsChildren = sync.OnceValue(func() bool {
	_, err := os.Stat("/proc/thread-self/children")
	return err == nil
})

// processesBelow lists the descendants of root, and perhaps other processes.
func processesBelow(root int) (all []member) {
	if !listsChildren() {
		return slicesx.Map(procfs.Processes(), memberOf)
	}

	for _, list := range procfs.ReadEachThread(root, "children") {
		for word := range strings.FieldsSeq(list) {
			pid, _ := strconv.Atoi(word)
			if m, ok := lookUp(pid); ok && m.parent == root {
				all = append(append(all, m), processesBelow(pid)...)
			}
		}
	}
	return all
}

// lookUp returns the process that has pid now.
func lookUp(pid int) (m member, ok bool) {
	s, ok := procfs.Process(pid)
	return memberOf(s), ok
}

func memberOf(s procfs.Stat) member {
	return member{pid: s.Pid, parent: s.Parent, born: s.Born, halted: strings.ContainsAny(s.State, "TtZXD")}
}

// listeners says which pids in tree hold a socket that listens on port. complete is false
// if the system hides its sockets, or a process's files.
func listeners(tree []member, port int) (pids map[int]bool, complete bool) {
	addrs, complete := listeningAddrs(tree)
	pids = map[int]bool{}
	for pid := range addrs {
		pids[pid] = slices.ContainsFunc(addrs[pid], func(a netip.AddrPort) bool { return int(a.Port()) == port })
	}
	return pids, complete
}

// listeningAddrs returns where each pid in tree listens. complete is as for listeners.
func listeningAddrs(tree []member) (addrs map[int][]netip.AddrPort, complete bool) {
	listening := listeningSockets()
	addrs = map[int][]netip.AddrPort{}
	complete = unix.Access("/proc/net/tcp", unix.R_OK) == nil
	for _, m := range tree {
		sockets, isHidden := m.sockets()
		complete = complete && !isHidden
		for inode := range sockets {
			if addr, listens := listening[inode]; listens {
				addrs[m.pid] = append(addrs[m.pid], addr)
			}
		}
	}
	return addrs, complete
}

// listeningSockets returns the addresses of the sockets that listen, by inode.
func listeningSockets() map[string]netip.AddrPort {
	// 0: 0100007F:1B9E 00000000:0000 0A 00000000:00000000 00:00000000 00000000 1000 0 9978487 …
	const address, state, inode, listening = 1, 3, 9, "0A"
	sockets := map[string]netip.AddrPort{}
	for _, f := range readRows("/proc/net/tcp", "/proc/net/tcp6") {
		if len(f) > inode && f[state] == listening {
			sockets[f[inode]] = parseSocketAddr(f[address])
		}
	}
	return sockets
}

// parseSocketAddr reads an address such as 0100007F:1B9E. Its host consists of 32-bit words in the machine's byte order.
func parseSocketAddr(text string) netip.AddrPort {
	hostText, portText, _ := strings.Cut(text, ":")
	raw, _ := hex.DecodeString(hostText)
	for word := raw; len(word) >= 4; word = word[4:] {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	host, _ := netip.AddrFromSlice(raw)
	port, _ := strconv.ParseUint(portText, 16, 16)
	return netip.AddrPortFrom(host.Unmap(), uint16(port))
}
