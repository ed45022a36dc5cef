package launch

import (
	"fmt"
	"strings"
)

// setUpShards starts three groups of one node each, and a shard map at the first port.
func (sh *shell) setUpShards(firstPort int) error {
	names := []string{"a", "b", "c"}
	var routes []string
	for i, name := range names {
		routes = append(routes, name+"="+loopback(firstPort+1+i))
	}
	for i, name := range names {
		sh.addNode(name, firstPort+1+i, "GROUP="+name, "PRIMARIES="+strings.Join(routes, ","))
	}
	sh.addNode("map", firstPort, "ROUTES="+strings.Join(routes, ","))
	return sh.start(sh.nodes...)
}

// setUpMembers starts the first three of six machines, and a gateway at the first port.
func (sh *shell) setUpMembers(firstPort int) (err error) {
	const machines, members = 6, 3
	var addrs []string
	for id := 1; id <= machines; id++ {
		n := sh.addNode(fmt.Sprint("n", id), firstPort+id, "MEMBERS=1,2,3")
		n.ID, n.Peers = id, map[int]string{}
		if n.link, err = sh.world.Proxy(""); err != nil {
			return err
		}
		addrs = append(addrs, n.addr())
	}
	for _, n := range sh.nodes {
		for _, peer := range sh.nodes {
			if peer != n {
				n.Peers[peer.ID] = peer.link.Addr()
			}
		}
	}
	if sh.gateway, err = openGateway(sh.ctx, firstPort, addrs); err != nil {
		return err
	}
	return sh.start(sh.nodes[:members]...)
}
