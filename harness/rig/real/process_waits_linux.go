package real

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// MayAwaitOthers reports whether an idle program may be waiting for something outside its own processes: the other
// end of a connection, the holder of a file's lock, the disk, or the end of a script's sleep. Connections from or to
// exceptPorts do not count. It returns true if the system does not say.
func (p *Process) MayAwaitOthers(exceptPorts ...int) bool {
	if p.subreaper == nil {
		return true
	}
	tree := p.subreaper.tree()
	_, complete := listeningAddrs(tree)
	return !complete || slices.ContainsFunc(tree, func(m member) bool {
		return m.halted || m.name() == "sleep" || m.awaitsFileLock() || m.isConnected(exceptPorts)
	})
}

func (m member) name() string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", m.pid))
	return strings.TrimSpace(string(text))
}

func (m member) awaitsFileLock() bool {
	// 1: -> FLOCK  ADVISORY  WRITE 25431 fe:00:9978487 0 EOF
	const arrow, pid = 1, 5
	return slices.ContainsFunc(readRows("/proc/locks"), func(f []string) bool {
		return len(f) > pid && f[arrow] == "->" && f[pid] == strconv.Itoa(m.pid)
	})
}

// isConnected reports whether m has a connection, by TCP or by a Unix socket, or is making one.
func (m member) isConnected(exceptPorts []int) bool {
	sockets, _ := m.sockets()
	isExcepted := func(addr string) bool { return slices.Contains(exceptPorts, int(parseSocketAddr(addr).Port())) }

	const local, remote, state, tcpInode, established, synSent = 1, 2, 3, 9, "01", "02"
	for _, f := range readRows("/proc/net/tcp", "/proc/net/tcp6") {
		if len(f) <= tcpInode || f[state] != established && f[state] != synSent {
			continue
		}
		if _, held := sockets[f[tcpInode]]; held && !isExcepted(f[local]) && !isExcepted(f[remote]) {
			return true
		}
	}

	const unixState, unixInode, connected = 5, 6, "03"
	return slices.ContainsFunc(readRows("/proc/net/unix"), func(f []string) bool {
		if len(f) <= unixInode || f[unixState] != connected {
			return false
		}
		fd, held := sockets[f[unixInode]]
		return held && !m.isSocketPair(fd)
	})
}

// sockets returns the descriptors of m's sockets, by inode. It reports whether the system hides any of m's files.
func (m member) sockets() (_ map[string]int, isHidden bool) {
	sockets, dir := map[string]int{}, fmt.Sprintf("/proc/%d/fd/", m.pid)
	files, err := os.ReadDir(dir)
	isHidden = os.IsPermission(err)
	for _, file := range files {
		target, err := os.Readlink(dir + file.Name())
		isHidden = isHidden || os.IsPermission(err)
		if inode, ok := strings.CutPrefix(target, "socket:["); ok {
			sockets[strings.TrimSuffix(inode, "]")], _ = strconv.Atoi(file.Name())
		}
	}
	return sockets, isHidden
}

// isSocketPair reports whether it is certain that the other end of a Unix socket has no name, and so is no daemon.
// Many runtimes wake themselves through such a pair.
func (m member) isSocketPair(fd int) bool {
	process, err := unix.PidfdOpen(m.pid, 0)
	if err != nil {
		return false
	}
	defer unix.Close(process)
	socket, err := unix.PidfdGetfd(process, fd, 0)
	if err != nil {
		return false
	}
	defer unix.Close(socket)
	peer, _ := unix.Getpeername(socket)
	addr, ok := peer.(*unix.SockaddrUnix)
	return ok && strings.TrimPrefix(addr.Name, "@") == ""
}

// readRows returns the fields of each line of those tables that can be read.
func readRows(tables ...string) (rows [][]string) {
	for _, table := range tables {
		text, _ := os.ReadFile(table)
		for line := range strings.Lines(string(text)) {
			rows = append(rows, strings.Fields(line))
		}
	}
	return rows
}
