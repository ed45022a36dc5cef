// Package ports answers: at which port can a store listen, die and listen again, without another
// run's store taking its place?
package ports

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
)

// The ports lie below the range that the system hands out to outgoing connections.
const (
	firstPort = 10_000
	portCount = 20_000
)

// Reserve returns a loopback address where nobody listens. Until ctx ends, no harness on this machine
// is given the same one.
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
		probe, err := net.Listen("tcp", loopback(port))
		if err != nil {
			reservation.Close()
			continue
		}
		context.AfterFunc(ctx, func() { reservation.Close() })
		return loopback(port), probe.Close()
	}
	return "", fmt.Errorf("no port from %d to %d is free on 127.0.0.1", firstPort, firstPort+portCount-1)
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
