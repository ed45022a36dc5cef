// Package addressbook tracks the addresses of each group's nodes, even after nodes have been replaced.
//
// It starts with the addresses in the shard map, and asks the nodes there for the others' addresses. It affects
// only where a request is sent, never the request's result.
package addressbook

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Address returns the HOST:PORT of a node's URL, in canonical form: http://LocalHost and http://127.0.0.1:80/
// both give 127.0.0.1:80. It makes no DNS lookups, so apart from localhost it cannot tell that two names mean
// the same machine.
func Address(at string) (string, error) {
	u, err := url.Parse(at)
	if err != nil || u.Scheme != "http" || u.Hostname() == "" {
		return "", fmt.Errorf("%.80q must look like http://HOST:PORT, with a comma between two nodes", at)
	}
	if u.User != nil || strings.Trim(u.Path, "/") != "" || strings.ContainsAny(at, "?#") {
		return "", fmt.Errorf("%.80q must have nothing but http://HOST:PORT: no user, path or query", at)
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), "80"), 10, 16)
	if err != nil || port == 0 {
		return "", fmt.Errorf("the port of %.80q must be between 1 and 65535", at)
	}

	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	ip, err := netip.ParseAddr(u.Hostname())
	switch {
	case host == "localhost":
		host = "127.0.0.1"
	case err == nil && !ip.Unmap().IsUnspecified():
		return netip.AddrPortFrom(ip.Unmap(), uint16(port)).String(), nil
	case !isHostName(host) || strings.Trim(host, "0123456789.") == "":
		return "", fmt.Errorf("the host of %.80q must be the name or the IP address of one machine, such as 127.0.0.1 or [::1]", at)
	}
	return fmt.Sprintf("%s:%d", host, port), nil // avoids net.JoinHostPort, because importing package net would bloat the browser playground
}

// isHostName reports whether host has the syntax of a DNS name.
func isHostName(host string) bool {
	for label := range strings.SplitSeq(host, ".") {
		rest := strings.TrimFunc(label, func(r rune) bool { return unicode.IsLetter(r) || strings.ContainsRune("0123456789_-", r) })
		if label == "" || rest != "" {
			return false
		}
	}
	return true
}

// HasNode reports whether the list urls contains the given node's URL, in this or another spelling of the same address.
func HasNode(urls []string, at string) bool {
	want, err := Address(at)
	return err == nil && slices.ContainsFunc(urls, func(url string) bool {
		address, _ := Address(url) // an invalid URL gives "", which never equals want
		return address == want
	})
}
