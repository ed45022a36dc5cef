package pairwise

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
)

type point struct{ x, y, z int }

// cube has 27 pairs, of which one is impossible.
var cube = Table[point]{
	Dimensions: []Dimension[point]{
		Over("x", func(p *point) *int { return &p.x }, 1, 2, 3),
		Over("y", func(p *point) *int { return &p.y }, 1, 2, 3),
		Over("z", func(p *point) *int { return &p.z }, 1, 2, 3),
	},
	IsPossible: func(p point) bool { return p.x != 3 || p.y != 3 },
}

func TestOneSeedCoversEveryPairAndManyCoverEveryCase(t *testing.T) {
	seen := map[point]bool{}
	for seed := range uint64(30) {
		cases := cube.Cover(rand.New(rand.NewPCG(seed, 0)))
		pairs := map[point]bool{}
		for _, p := range cases {
			assert.True(t, cube.IsPossible(p), p)
			seen[p] = true
			for _, pair := range []point{{p.x, p.y, 0}, {p.x, 0, p.z}, {0, p.y, p.z}} {
				pairs[pair] = true
			}
		}
		assert.Len(t, pairs, 26)
		assert.LessOrEqual(t, len(cases), 14)
	}
	assert.Len(t, seen, len(cube.All()))
}

func TestAMissedPairIsNamedAndMadeUpFor(t *testing.T) {
	var reached []point
	for _, p := range cube.All() {
		if p.x == 1 && p.z == 2 {
			p.z = 0 // the run did not get that far
		}
		reached = append(reached, p)
	}
	possible, missed := cube.Count(reached)
	assert.Equal(t, 26, possible)
	assert.Equal(t, []string{"x 1 with z 2"}, missed)

	more := cube.Complete(rand.New(rand.NewPCG(1, 0)), reached)
	assert.Len(t, more, 1)
	_, missed = cube.Count(append(reached, more...))
	assert.Empty(t, missed)
}
