// Package ports reserves loopback ports, so that a store can restart on its port and no other run takes it.
package ports

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"syscall"
)

// The ports lie below the range that the system hands out to outgoing connections.
const (
	firstPort = 10_000
	portCount = 20_000
)

// Reserve returns a loopback address where a store can listen, even without SO_REUSEADDR. Until ctx ends,
// no harness on this machine is given the same one.
//
// The reservation is a UDP socket, which the system frees even after kill -9. It has another number
// than the port that it stands for, because a store may want its own for UDP too.
func Reserve(ctx context.Context) (string, error) {
	start := rand.IntN(portCount)
	for i := range portCount {
		port := firstPort + (start+i)%portCount
		reservation, err := net.ListenPacket("udp", loopback(port+portCount))
		if err != nil {
			continue
		}
		if tryToBind(port, reuseOff) != nil {
			reservation.Close()
			continue
		}
		context.AfterFunc(ctx, func() { reservation.Close() })
		return loopback(port), nil
	}
	return "", fmt.Errorf("no port from %d to %d is free on 127.0.0.1", firstPort, firstPort+portCount-1)
}

// IsFree reports whether a Go server can listen at a loopback port.
func IsFree(port int) bool { return tryToBind(port, reuseOn) == nil }

// The values of SO_REUSEADDR. Without it, a port is also taken while the system remembers an earlier server's connection.
const reuseOff, reuseOn = 0, 1

// tryToBind binds a port and frees it again. It never listens: an early client would get a reset in place of a refusal, and not retry.
func tryToBind(port, reuse int) error {
	// Package os probes for pidfds on first use, with a fork that ignores the lock below. Get that over with.
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		self.Release()
	}
	syscall.ForkLock.RLock() // a child that was forked now would hold the port until its exec
	defer syscall.ForkLock.RUnlock()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(socket)
	if err := syscall.SetsockoptInt(socket, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, reuse); err != nil {
		return err
	}
	return syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
