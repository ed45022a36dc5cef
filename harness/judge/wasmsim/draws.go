package wasmsim

import (
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/rig/edgecase"
)

// Many bugs need a fault and unusual data at once. So each seed draws a few oddities for its clients' data and
// leaves the rest plain, which finds more than all at once (Groce et al., "Swarm Testing", 2012).

// Draw is one way in which the data of a run is unusual. Its text tells the reader how.
type Draw = string

const (
	oddKeys     Draw = "keys with odd characters, or 1000 bytes long"
	oddValues   Draw = "empty and binary values"
	largeValues Draw = "a few values of 5 to 70 KiB"
	fullValue   Draw = "a value of 1 MiB"
	muchData    Draw = "2 MiB of data"
	hotKey      Draw = "one key that all clients use at once"
)

// drawData adds the draws of j, and the keys, to p. Leaving a draw out changes nothing else.
func (j Job) drawData(p *plan) {
	rng := newRNG(j.Seed, "data")
	add := func(d Draw, drawn bool) {
		if drawn && !slices.Contains(j.OmittedDraws, d) {
			p.draws = append(p.draws, d)
		}
	}
	add(oddKeys, rng.IntN(5) == 0)
	add(oddValues, rng.IntN(5) == 0)

	// These are slow, so they come at fixed intervals. Primes let them meet every kind of plan.
	add(largeValues, j.Seed%17 == 4)
	add(fullValue, j.Seed%43 == 8)
	add(muchData, j.Seed%199 == 50)
	add(hotKey, j.hasContention(p.nodes))

	p.keys = []string{"k0", "k1", "k2", "k3"}
	p.accounts = []string{"acct-0", "acct-1", "acct-2"}
	if p.has(hotKey) {
		p.keys, p.maxThinkTime = p.keys[:1], hotThinkTime
	}
	if p.has(oddKeys) {
		suffixes := edgecase.KeysUpTo(1000)
		order := rng.Perm(len(suffixes))
		for i := range p.keys {
			p.keys[i] += suffixes[order[i]]
		}
		for i := range p.accounts {
			p.accounts[i] += suffixes[order[len(p.keys)+i]]
		}
	}
}

// hasContention reports whether the clients of j race for one key. A single node answers so quickly that two
// writes rarely meet by chance.
func (j Job) hasContention(nodes int) bool { return nodes == 1 && j.Seed%13 == 11 }

func (p plan) has(d Draw) bool { return slices.Contains(p.draws, d) }

// disguise returns value, or the unusual value that the draws put in its place.
func (c *client) disguise(value string) string {
	p := c.simulation.plan
	odd, large := c.dataRNG.IntN(4), c.dataRNG.IntN(150) == 0
	size := pick(c.dataRNG, edgecase.AbovePage, edgecase.AboveBuffer)
	switch {
	case p.has(largeValues) && large:
		return padded(value, size)
	case p.has(oddValues) && odd == 0:
		return ""
	case p.has(oddValues) && odd == 1:
		return value + edgecase.Binary
	}
	return value
}

// loadSizes returns the sizes of the values that are written just before the last restart. During the faults
// they would take too long: a leader encodes them again for each try to reach a node that is down.
func (p plan) loadSizes() (sizes []int) {
	if p.has(largeValues) { // the others may all have been overwritten
		sizes = append(sizes, edgecase.AboveBuffer)
	}
	if p.has(fullValue) {
		sizes = append(sizes, edgecase.LargestValue)
	}
	if p.has(muchData) {
		sizes = append(sizes, slices.Repeat([]int{128 << 10}, 16)...)
	}
	return sizes
}

// padded makes value size bytes long. The padding counts its own bytes, so parts that change places show.
func padded(value string, size int) string {
	text := []byte(value + strings.Repeat("+", 40))
	for len(text) < size {
		text = strconv.AppendInt(append(text, '+'), int64(len(text)), 10)
	}
	return string(text[:size])
}
