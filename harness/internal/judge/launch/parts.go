package launch

import (
	"fmt"
	"strings"

	"zeyrho/harness/internal/judge/part"
)

// setUp starts the nodes that a part begins with.
func (sh *shell) setUp(name string, firstPort int) error {
	if name == part.Members {
		return sh.setUpMembers(firstPort)
	}
	return sh.setUpShards(firstPort)
}

// setUpShards starts three groups of one node each, and a shard map at the first port.
func (sh *shell) setUpShards(firstPort int) error {
	var routes []string
	for i, name := range []string{"a", "b", "c"} {
		n := &node{name: name, port: firstPort + 1 + i, env: []string{"GROUP=" + name}}
		sh.nodes = append(sh.nodes, n)
		routes = append(routes, name+"="+n.addr())
	}
	sh.nodes = append(sh.nodes, &node{name: "map", port: firstPort, env: []string{"ROUTES=" + strings.Join(routes, ",")}})
	return sh.start(sh.nodes...)
}

// setUpMembers starts the first three of six machines, and a gateway at the first port.
func (sh *shell) setUpMembers(firstPort int) (err error) {
	const machines, members = 6, 3
	var addrs []string
	for id := 1; id <= machines; id++ {
		n := &node{name: fmt.Sprint("n", id), port: firstPort + id}
		if n.link, err = sh.world.Proxy(""); err != nil {
			return err
		}
		sh.nodes, addrs = append(sh.nodes, n), append(addrs, n.addr())
	}
	for i, n := range sh.nodes {
		var peers []string
		for j, peer := range sh.nodes {
			if j != i {
				peers = append(peers, fmt.Sprintf("%d=%s", j+1, peer.link.Addr()))
			}
		}
		n.env = []string{fmt.Sprint("ID=", i+1), "PEERS=" + strings.Join(peers, ","), "MEMBERS=1,2,3"}
	}
	if sh.gateway, err = openGateway(sh.ctx, firstPort, addrs); err != nil {
		return err
	}
	return sh.start(sh.nodes[:members]...)
}
