package server

import (
	"net"
	"net/url"
	"os"
)

// OwnHosts returns the names of a server that listens at listen and advertises a URL, which may be "":
// see Config.Hosts.
//
// A server that listens on every address also has the machine's name, which many systems resolve to a
// loopback address.
func OwnHosts(listen, advertised string) []string {
	hosts := []string{listen}
	if u, err := url.Parse(advertised); err == nil && u.Host != "" {
		hosts = append(hosts, u.Host)
	}

	host, _, _ := net.SplitHostPort(listen) // Listen has checked it
	everywhere := host == "" || net.ParseIP(host).IsUnspecified()
	if machine, err := os.Hostname(); err == nil && everywhere {
		hosts = append(hosts, machine)
	}
	return hosts
}
