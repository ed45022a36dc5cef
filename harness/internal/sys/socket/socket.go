// Package socket answers: what do a proxy and a relay need of a TCP connection, and how can memory stand in for one?
package socket

import "net"

// Conn is a *net.TCPConn, or an end of a Pipe.
type Conn interface {
	net.Conn
	CloseWrite() error
	SetLinger(seconds int) error
}

// Reset breaks a connection, so that nobody mistakes that for the end of a stream.
func Reset(c Conn) {
	c.SetLinger(0)
	c.Close()
}
