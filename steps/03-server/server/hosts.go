package server

import (
	"net"
	"net/url"
	"os"
)

// OwnHosts returns the names of a server that listens at listen and is advertised at some URLs:
// see Config.Hosts.
//
// A server that listens on every address also has the machine's name, which many systems resolve to a
// loopback address.
func OwnHosts(listen string, advertised ...string) []string {
	hosts := []string{listen}
	for _, at := range advertised {
		if u, err := url.Parse(at); err == nil && u.Host != "" {
			hosts = append(hosts, u.Host)
		}
	}

	host, _, _ := net.SplitHostPort(listen) // Listen has checked it
	everywhere := host == "" || net.ParseIP(host).IsUnspecified()
	if machine, err := os.Hostname(); err == nil && everywhere {
		hosts = append(hosts, machine)
	}
	return hosts
}
