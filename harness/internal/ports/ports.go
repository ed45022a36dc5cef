// Package ports answers: at which port can a store listen, die and listen again, without another
// run's store taking its place?
package ports

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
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
		probe, err := listenWithoutReuse(ctx, loopback(port))
		if err != nil {
			reservation.Close()
			continue
		}
		context.AfterFunc(ctx, func() { reservation.Close() })
		return loopback(port), probe.Close()
	}
	return "", fmt.Errorf("no port from %d to %d is free on 127.0.0.1", firstPort, firstPort+portCount-1)
}

// listenWithoutReuse is net.Listen without SO_REUSEADDR, so it also fails while the system remembers a
// connection of an earlier server.
func listenWithoutReuse(ctx context.Context, addr string) (net.Listener, error) {
	config := net.ListenConfig{Control: func(_, _ string, socket syscall.RawConn) error {
		var optionErr error
		err := socket.Control(func(fd uintptr) {
			optionErr = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 0)
		})
		return errors.Join(err, optionErr)
	}}
	return config.Listen(ctx, "tcp", addr)
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
