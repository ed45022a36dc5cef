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

// writesForPage reports whether a browser sent r on behalf of a web page and r would change
// something. That includes a page whose own host name resolves to this server.
func writesForPage(r *http.Request) bool {
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead || r.Method == http.MethodOptions
	site := r.Header.Get("Sec-Fetch-Site")
	return !reads && (r.Header["Origin"] != nil || site != "" && site != "none")
}

// hasForeignHost reports whether r came over loopback with a Host header that is not one of this server's names.
//
// A browser lets a page read only from the page's own host. But whoever owns that name can point it at
// 127.0.0.1 (DNS rebinding), and then only the Host header reveals the attack. A name without a dot is
// no safer: anybody on the local network can answer a lookup for it.
func (s *Server) hasForeignHost(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	overLoopback := local != nil && local.IP.IsLoopback()
	return overLoopback && !s.isOwnName(hostName(r.Host))
}

// isOwnName reports whether name is a host name that an attacker's page cannot have: a configured name,
// an IP address, an empty name, which no browser sends, or localhost and its subdomains, which browsers
// resolve to loopback themselves (RFC 6761).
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

	host, _, _ := net.SplitHostPort(listen) // no error: Listen has already accepted this address
	everywhere := host == "" || net.ParseIP(host).IsUnspecified()
	if machine, err := os.Hostname(); err == nil && everywhere {
		hosts = append(hosts, machine)
	}
	return hosts
}
