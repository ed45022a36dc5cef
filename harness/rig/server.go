package rig

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"zeyrho/harness/rig/real"
)

// ServerName is the name of a server that is not a node of a cluster.
const ServerName = "server"

// Server is a single server, or one node of a Cluster. Its directory outlives its process.
type Server struct {
	R       *Run
	Name    string
	Cluster *Cluster // nil unless it is a node
	ID      int      // its number in that cluster
	Dir     string   // empty if it keeps nothing

	Process  *real.Process // the latest
	Addr     string        // where it listens for clients
	PeerAddr string        // where it listens for other nodes

	FileLimitBlocks int // size limit for its files from the next start on, in blocks of 512 bytes; 0 means none
	Attached        any // belongs to the adapter

	BeforeLaunch func() // if not nil, it is called before each start

	proxies map[int]*real.Proxy // the link of each worker, if it is not a node
}

// Start starts the server with whatever is on its disk, and waits until it listens.
func (s *Server) Start() {
	s.Launch()
	s.AwaitReady()
}

// Launch is the first half of Start: it does not wait.
func (s *Server) Launch() {
	if s.BeforeLaunch != nil {
		s.BeforeLaunch()
	}
	spec := s.R.adapter.ServerSpec(s)
	if s.FileLimitBlocks > 0 {
		spec.Args = append([]string{"-c", fmt.Sprintf(`ulimit -f %d; exec "$0" "$@"`, s.FileLimitBlocks*512/shellBlock()), spec.Path}, spec.Args...)
		spec.Path, spec.MayEnd = "/bin/sh", true
	}
	s.Process = s.R.control().Launch(spec)
}

// AwaitReady is the second half: it waits until the server listens, then points its proxies at it.
func (s *Server) AwaitReady() {
	s.R.adapter.AwaitReady(s)
	s.R.mu.Lock()
	var err error
	for _, p := range s.proxies {
		err = errors.Join(err, p.SetBackend(s.Addr))
	}
	s.R.mu.Unlock()
	s.R.Must(err)

	if c := s.Cluster; c != nil {
		s.R.Must(c.ClientProxies[s.ID-1].SetBackend(s.Addr))
		s.R.control().RouteLinksTo(c, s.ID, s.PeerAddr)
	}
}

// Kill sends SIGKILL to the server, unless it has ended already.
func (s *Server) Kill() {
	wasRunning := !s.Process.Ended()
	s.Process.Kill()
	s.R.adapter.AfterKill(s, wasRunning)
}

// KillAsFault records a fault of the server, and kills it.
func (s *Server) KillAsFault(text string) {
	s.R.RecordFault(s.Name, text)
	s.Kill()
}

// Proxy returns the link through which worker n reaches a single server.
func (s *Server) Proxy(n int) *real.Proxy {
	s.R.mu.Lock()
	p, err := s.proxies[n], error(nil)
	if p == nil {
		p, err = s.R.world.Proxy(s.Addr)
		s.proxies[n] = p
	}
	s.R.mu.Unlock()
	s.R.Must(err)
	return p
}

// SizeOf returns the size of all files below dir. Files may come and go while it counts.
func (r *Run) SizeOf(dir string) (bytes int64) {
	r.Must(filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil {
			info, err = d.Info()
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && !info.IsDir() {
			bytes += info.Size()
		}
		return err
	}))
	return bytes
}

// shellBlock returns the unit of ulimit -f in /bin/sh, in bytes. POSIX says 512, but on macOS it is 1,024.
var shellBlock = sync.OnceValue(func() int { return measureBlock("/bin/sh") })

// measureBlock returns how much a shell can write under a limit of one block, or 512 if it cannot tell.
func measureBlock(shell string) int {
	f, err := os.CreateTemp("", "zeyrho-block-")
	if err != nil {
		return 512
	}
	defer os.Remove(f.Name())
	defer f.Close()
	cmd := exec.Command(shell, "-c", `trap '' XFSZ; ulimit -f 1; printf %2048s x`)
	cmd.Stdout = f
	cmd.Run() // it fails at the limit
	if info, err := f.Stat(); err == nil && info.Size() == 1024 {
		return 1024
	}
	return 512
}
