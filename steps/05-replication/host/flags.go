package host

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/steps/03-server/client"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/saved"
)

// Flags holds a node's command-line flags, such as its ID, its directory and its peers' addresses.
type Flags struct {
	ID         node.ID
	Dir        string
	Cluster    string
	PeerListen string
	Advertise  string
	Peers      map[node.ID]string // where each node listens for its peers, as HOST:PORT
	Acks       int                // how many disks must have a write before it is acknowledged: see replication.Config
	New        bool
	sessions   int
	Segment    int64
	queueBytes int
	queueWait  time.Duration
	WithParent bool
}

// register adds the flags to fs. The parameter step is the default of -cluster. The parameter segment is the
// default of -segment.
func (f *Flags) register(fs *flag.FlagSet, step string, segment int64) {
	f.ID = 1
	fs.Var(IDFlag(&f.ID), "id", "run as node `N`")
	fs.StringVar(&f.Dir, "dir", "", "keep the data in the directory `DIR`, which is created if necessary; by default each node has its own")
	fs.StringVar(&f.Cluster, "cluster", step, "talk only to nodes of the cluster `NAME`")
	fs.StringVar(&f.PeerListen, "peer-listen", "", "listen for other nodes at `HOST:PORT`; by default where -peers says, or on any free port")
	fs.StringVar(&f.Advertise, "advertise", "", "tell others that clients reach this node at `URL`; by default the address in -listen")
	fs.Var(&funcFlag{"", f.setPeers}, "peers", "where the nodes listen for each other, `1=HOST:PORT,2=HOST:PORT,...`; this node passes its own entry on to the others")
	fs.BoolVar(&f.New, "new", false, "create a new cluster with this node as its leader; only for the first start of the first node")
	program.Positive(fs, &f.sessions, "sessions", 10_000, "with -new: remember `N` sessions")
	program.Positive(fs, &f.Segment, "segment", segment, "begin a new journal file after this many `BYTES`")
	program.Positive(fs, &f.queueBytes, "queue-bytes", 8<<20, "refuse new writes when `N` bytes are already waiting for the disk")
	program.Positive(fs, &f.queueWait, "queue-wait", time.Second, "refuse writes that have waited longer than `TIME` for the disk")
	fs.BoolVar(&f.WithParent, "with-parent", false, "exit when standard input closes, that is, with the process that holds its other end")
}

// RegisterAcks adds the flag -acks to fs. Without the flag, a write needs a majority.
func (f *Flags) RegisterAcks(fs *flag.FlagSet) {
	fs.Var(&funcFlag{"majority", f.setAcks}, "acks", "acknowledge a write when it is on `DISKS`: async (the leader's), a number, majority, or all.\nGive all nodes the same value")
}

func (f *Flags) setAcks(text string) error {
	words := map[string]int{"majority": 0, "async": 1, "all": replication.All}
	if n, known := words[text]; known {
		f.Acks = n
		return nil
	}
	n, _ := strconv.Atoi(text) // 0 if it is not a number
	if n < 1 {
		return errors.New("it must be async, a number of disks, majority, or all")
	}
	f.Acks = n
	return nil
}

// Settings returns the settings of the new cluster, or nil without -new.
func (f *Flags) Settings() *machine.Settings {
	if !f.New {
		return nil
	}
	return &machine.Settings{Sessions: f.sessions}
}

// complete fills in the values that follow from other flags. The parameter listen is the address at
// which the node listens for clients.
func (f *Flags) complete(listen string) error {
	f.PeerListen = cmp.Or(f.PeerListen, f.Peers[f.ID], "127.0.0.1:0")
	if err := f.checkPeers(); err != nil {
		return fmt.Errorf("-peers: %w", err)
	}
	if err := f.CheckOwnName("-peer-listen", f.PeerListen, net.ResolveTCPAddr); err != nil {
		return err
	}
	if n := len(f.Others()) + 1; f.Acks > n {
		return fmt.Errorf("-acks %d: the cluster has only %d disks; ask for fewer, or start more nodes and name them with -peers", f.Acks, n)
	}
	return f.completeAdvertise(listen)
}

// completeAdvertise fills in and checks the URL to which other nodes send clients.
func (f *Flags) completeAdvertise(listen string) error {
	hasPeers := len(f.Others()) > 0
	hasRemotePeers := slices.ContainsFunc(f.Others(), func(id node.ID) bool { return !isLocal(f.Peers[id]) })
	hiddenFromPeers := isLocal(listen) && hasRemotePeers
	listenWillDo := IsDialable(listen) && !hiddenFromPeers
	if f.Advertise == "" && hasPeers && !listenWillDo {
		return fmt.Errorf("-listen %s does not tell others where clients reach this node: add -advertise http://HOST:PORT", listen)
	}
	if f.Advertise == "" && hasPeers {
		if err := f.CheckOwnName("-listen", listen, net.ResolveTCPAddr); err != nil {
			return err
		}
	}

	f.Advertise = cmp.Or(f.Advertise, "http://"+listen)
	f.Advertise = strings.TrimRight(f.Advertise, "/")
	if _, err := client.New(f.Advertise, client.Config{}); err != nil {
		return fmt.Errorf("-advertise: %w", err)
	}

	u, _ := url.Parse(f.Advertise) // cannot fail: client.New has already parsed this URL
	address := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "80"))
	if hasPeers && !IsDialable(address) {
		return fmt.Errorf("-advertise %s: clients cannot connect to that; it must be the address at which clients reach this node", f.Advertise)
	}
	return nil
}

// checkPeers returns an error if another node's address in -peers lacks a host or port, or is listed for two nodes.
func (f *Flags) checkPeers() error {
	at := map[string]node.ID{f.Peers[f.ID]: f.ID}
	for _, id := range f.Others() {
		address := f.Peers[id]
		if !IsDialable(address) {
			return fmt.Errorf("%v needs a HOST:PORT that others can connect to, and %.80q is not one", id, address)
		}
		if other, taken := at[address]; taken {
			return fmt.Errorf("%v and %v cannot both listen at %s", other, id, address)
		}
		at[address] = id
	}
	return nil
}

// IsDialable reports whether others can connect to a listening address: it must name a host and a
// port.
func IsDialable(address string) bool {
	at, port, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	number, err := strconv.ParseUint(port, 10, 16)
	hasPort := err == nil && number != 0
	hasHost := at != "" && !net.ParseIP(at).IsUnspecified()
	return hasHost && hasPort
}

// isLocal reports whether only this machine can reach address.
func isLocal(address string) bool {
	at, _, _ := net.SplitHostPort(address)
	return at == "localhost" || net.ParseIP(at).IsLoopback()
}

// Others returns the IDs of all other nodes in Peers, in order.
func (f *Flags) Others() []node.ID {
	all := slices.Sorted(maps.Keys(f.Peers))
	return slices.DeleteFunc(all, func(id node.ID) bool { return id == f.ID })
}

func (f *Flags) setPeers(text string) error {
	f.Peers = map[node.ID]string{}
	for _, part := range saved.List(text) {
		number, address, ok := strings.Cut(part, "=")
		id, err := node.ParseID(number)
		if !ok || err != nil || address == "" {
			return fmt.Errorf("%q: it must be N=HOST:PORT, or several of those separated by commas", part)
		}
		if f.Peers[id] != "" {
			return fmt.Errorf("%v is listed twice", id)
		}
		f.Peers[id] = address
	}
	return nil
}

// funcFlag is a flag whose text is parsed by a function. Unlike a flag made by flag.Func, it remembers
// the text, so that the shell can pass the flag on to the nodes that it starts.
type funcFlag struct {
	text string
	set  func(text string) error
}

// String implements flag.Value.
func (f *funcFlag) String() string { return f.text }

// Set implements flag.Value.
func (f *funcFlag) Set(text string) error {
	f.text = text
	return f.set(text)
}

// IDFlag returns a flag whose value is the number of a node.
func IDFlag(id *node.ID) flag.Value {
	return &funcFlag{strconv.Itoa(int(*id)), func(text string) (err error) {
		*id, err = node.ParseID(text)
		return err
	}}
}

// Choice returns a flag whose value is one of several words.
func Choice[T ~string](value *T, of ...T) flag.Value {
	return &funcFlag{string(*value), func(text string) error {
		*value = T(text)
		if !slices.Contains(of, *value) {
			return fmt.Errorf("it must be one of %v", of)
		}
		return nil
	}}
}
