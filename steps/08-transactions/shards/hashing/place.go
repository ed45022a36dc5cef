package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
)

// placement returns the number of the group that holds a key. The first group is 0.
type placement func(key string) int

// hash maps a string to a uniformly distributed number. Similar strings get unrelated numbers.
func hash(s string) uint64 {
	sum := sha256.Sum256([]byte(s))
	return binary.BigEndian.Uint64(sum[:])
}

// modulo returns the placement that puts a key in group hash(key) mod groups.
func modulo(groups int) placement {
	return func(key string) int { return int(hash(key) % uint64(groups)) }
}

// point is one of a group's positions on the hash ring: a virtual node.
type point struct {
	at    uint64
	group int
}

// ring returns a placement by consistent hashing: a key belongs to the group whose point comes next on the
// ring after the key's hash.
func ring(groups, pointsEach int) placement {
	var points []point
	for group := range groups {
		for i := range pointsEach {
			name := fmt.Sprintf("group %d, point %d", group, i)
			points = append(points, point{hash(name), group})
		}
	}
	slices.SortFunc(points, func(a, b point) int { return cmp.Compare(a.at, b.at) })

	return func(key string) int {
		next, _ := slices.BinarySearchFunc(points, hash(key), func(p point, at uint64) int { return cmp.Compare(p.at, at) })
		return points[next%len(points)].group // wrap around the ring after the last point
	}
}
