package host

import (
	"fmt"
	"net"
	"slices"
	"strings"

	"zeyrho/steps/05-replication/node"
)

// Debian and Ubuntu list a machine's own name in /etc/hosts as 127.0.1.1. With -peers 1=db1:7101,2=db2:7101
// each node would then listen on loopback, start without an error, and never hear from the other.
//
// So the node refuses to start. It doesn't listen on every address instead: the peer port has no
// authentication, so the operator must choose which networks can reach that port.

// Resolver resolves a HOST:PORT. Outside tests it is net.ResolveTCPAddr, which picks the same IP address as net.Listen.
type Resolver func(network, address string) (*net.TCPAddr, error)

// CheckOwnName returns an error if the host name in the given address resolves to a loopback address, which other
// machines cannot reach. It allows that if all peers are on this machine too. The parameter flag is the name of the
// command-line flag that sets the address; the error message quotes it.
func (f *Flags) CheckOwnName(flag, address string, resolve Resolver) error {
	name, port, _ := net.SplitHostPort(address)
	isMeant := net.ParseIP(name) != nil || strings.HasSuffix("."+name, ".localhost")
	if !IsDialable(address) || isMeant {
		return nil
	}
	ip := resolve.loopbackOf(address)
	if ip == nil || f.hasOnlyLocalPeers(resolve) {
		return nil
	}
	return fmt.Errorf("%s resolves to %s on this machine, so other machines cannot reach %s: use %s IP:%s with this machine's network address, "+
		"or correct /etc/hosts. If all nodes are on this machine, write 127.0.0.1 for %[1]s", name, ip, address, flag, port)
}

// hasOnlyLocalPeers reports whether all other nodes in -peers have loopback addresses. It returns false if -peers
// lists no other nodes, because remote nodes may join later.
func (f *Flags) hasOnlyLocalPeers(resolve Resolver) bool {
	others := f.Others()
	return len(others) > 0 && !slices.ContainsFunc(others, func(id node.ID) bool { return resolve.loopbackOf(f.Peers[id]) == nil })
}

// loopbackOf returns the IP address that address resolves to, if that is a loopback address. Otherwise it returns nil.
func (resolve Resolver) loopbackOf(address string) net.IP {
	at, err := resolve("tcp", address)
	if err != nil || !at.IP.IsLoopback() {
		return nil
	}
	return at.IP
}
