package server

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// Any web page can make a browser send requests to a server on the same machine. This server serves no
// pages of its own, so it trusts no request that comes from a page.

// writesForPage reports whether r is a write that a browser sent on behalf of a web page. Every page counts,
// even one whose host name resolves to this server.
func writesForPage(r *http.Request) bool {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions
	site := r.Header.Get("Sec-Fetch-Site")
	return !reads && (r.Header["Origin"] != nil || site != "" && site != "none")
}

// hasForeignHost reports whether r came over loopback with a Host header that is not one of this server's names.
//
// A browser lets a page read only from the host name that the page came from. But an attacker who owns that name
// can point it at 127.0.0.1 (DNS rebinding), and then only the Host header reveals the attack. Names without a dot
// are not trusted either, because anybody on the local network can answer a DNS lookup for such a name.
func (s *Server) hasForeignHost(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	overLoopback := local != nil && local.IP.IsLoopback()
	return overLoopback && !s.isOwnName(hostName(r.Host))
}

// isOwnName reports whether the given host name is safe, because an attacker's web page cannot have it. These are safe:
//   - the names in Config.Hosts
//   - IP addresses
//   - the empty name, which no browser sends
//   - localhost and its subdomains, which browsers resolve to loopback without asking DNS (RFC 6761)
func (s *Server) isOwnName(name string) bool {
	if name == "" || name == "localhost" || strings.HasSuffix(name, ".localhost") {
		return true
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return true
	}
	return slices.ContainsFunc(s.config.Hosts, func(own string) bool { return hostName(own) == name })
}

// hostName returns the host of HOST[:PORT], in lower case and without a final dot.
func hostName(address string) string {
	name := (&url.URL{Host: address}).Hostname()
	return strings.ToLower(strings.TrimSuffix(name, "."))
}

// foreignHost returns the 403 response for a request whose Host is not one of this server's names.
func foreignHost(r *http.Request) *Problem {
	const why = "%.80q is not a name of this server, so a web page may have sent this; use localhost or an IP address, or start the server with that name in -allow-host"
	return NewProblem(http.StatusForbidden, CodeCrossOrigin, why, hostName(r.Host))
}

// OwnHosts returns a server's host names, for Config.Hosts. It takes them from the server's listen
// address and from the URLs that it advertises to clients.
//
// If the server listens on every address, the list includes the machine's host name, which many systems resolve to a
// loopback address.
func OwnHosts(listen string, advertised ...string) []string {
	hosts := []string{listen}
	for _, at := range advertised {
		if u, err := url.Parse(at); err == nil && u.Host != "" {
			hosts = append(hosts, u.Host)
		}
	}

	host, _, _ := net.SplitHostPort(listen) // cannot fail, because Listen has already accepted this address
	everywhere := host == "" || net.ParseIP(host).IsUnspecified()
	if machine, err := os.Hostname(); err == nil && everywhere {
		hosts = append(hosts, machine)
	}
	return hosts
}
