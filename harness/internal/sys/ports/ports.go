// Package ports answers: at which port can a store listen, die and listen again, without another
// run's store taking its place?
package ports

import (
	"context"
	"errors"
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
		if tryToBind(port) != nil {
			reservation.Close()
			continue
		}
		context.AfterFunc(ctx, func() { reservation.Close() })
		return loopback(port), nil
	}
	return "", fmt.Errorf("no port from %d to %d is free on 127.0.0.1", firstPort, firstPort+portCount-1)
}

// tryToBind binds a port and frees it again. It does not set SO_REUSEADDR, so it also fails while the system
// remembers a connection of an earlier server.
func tryToBind(port int) error {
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
	err = syscall.Bind(socket, &syscall.SockaddrInet4{Port: port, Addr: [4]byte{127, 0, 0, 1}})
	return errors.Join(err, syscall.Close(socket))
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
