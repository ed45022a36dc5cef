package bench

import (
	"context"
	"fmt"
	"io"
	"strconv"

	"zeyrho/harness/util/slicesx"
)

// Series shows how several programs behave as some quantity grows.
type Series struct {
	Machine  Machine  `json:"machine"`
	Settings Settings `json:"settings"`
	Of       string   `json:"of"` // the quantity that grows
	Places   []Place  `json:"places"`
}

// Place is one point of a series. All places have the same sides.
type Place struct {
	At    int    `json:"at"`
	Sides []Side `json:"sides"`
}

// RunSeries measures the named series; see also Run.
//
// "group-commit" is step 04 with and without group commit. "acks" is step 04, and step 05 with each
// meaning of an acknowledgement. Both run under more and more writing clients. "growth" is steps 05
// and 06 after more and more writes.
func RunSeries(ctx context.Context, o Options, name string) (s *Series, err error) {
	defer catch(&err)
	b := got(newBench(ctx, o))
	defer b.close()
	s = &Series{Machine: thisMachine(), Of: "clients"}
	switch name {
	case "group-commit":
		// The queue is patient, because on a slow disk the last of many writes would be refused.
		// The server is patient too, because clients sit idle until it is their turn.
		group, alone := step04(syncing, "-queue-wait", "1m", "-timeout", "1m"), step04(syncing, "-queue-wait", "1m", "-timeout", "1m", "-batch", "1")
		group.name, alone.name = "group commit", "one sync a write"
		s.Places = b.moreClients(ctx, shared.pace, 128, group, alone)
	case "acks":
		servers := []server{step04(writers)}
		for _, mode := range modes {
			servers = append(servers, three(mode, writers))
		}
		s.Places = b.moreClients(ctx, shared.pace, 64, servers...)
	case "growth":
		s.Of = "writes"
		s.Places = b.moreWrites(ctx, 10, 100_000)
	default:
		return nil, fmt.Errorf("there is no series %q; there are group-commit, acks and growth", name)
	}
	s.Settings = b.settings
	return s, nil
}

// moreClients measures servers under 1, 2, 4 clients and so on. All places take turns, so that a
// passing disturbance makes no dent in the picture.
func (b *bench) moreClients(ctx context.Context, p pace, most int, servers ...server) (places []Place) {
	var sides []side
	urls := slicesx.Map(servers, func(s server) string { return s.start(ctx, b) })
	for clients := 1; clients <= most; clients *= 2 {
		for i, s := range servers {
			sides = append(sides, side{s.name, s.users(ctx, b, urls[i], clients)})
		}
		places = append(places, Place{At: clients})
	}
	b.doing = "with more and more clients"
	for i, found := range b.measure(ctx, p, sides) {
		place := &places[i/len(servers)]
		place.Sides = append(place.Sides, found)
	}
	return places
}

// moreWrites grows a node of step 05 and a node of step 06 in the given number of steps. Each step
// adds the given number of writes and then measures both.
func (b *bench) moreWrites(ctx context.Context, steps, writes int) (places []Place) {
	growers := []*grower{b.grower(ctx, step05), b.grower(ctx, step06)}
	for i := range steps {
		b.doing = fmt.Sprintf("after more and more writes, %d of %d", i+1, steps)
		for _, g := range growers {
			g.grow(ctx, writes)
		}
		restarted := b.lookAt(ctx, growers, restarts, "", (*grower).restarted)
		joined := b.lookAt(ctx, growers, joins, ", a new node", (*grower).joined)
		places = append(places, Place{At: (i + 1) * writes, Sides: append(restarted, joined...)})
	}
	return places
}

// lookAt measures all growers, in turn.
func (b *bench) lookAt(ctx context.Context, growers []*grower, u unit, what string, measure measure) []Side {
	defer b.cleanUp()
	sides := slicesx.Map(growers, func(g *grower) side { return side{g.name + what, measure(g, ctx)} })
	return b.measure(ctx, u.pace, sides)
}

// measure returns the medians of all sides, which take turns.
func (b *bench) measure(ctx context.Context, p pace, sides []side) (found []Side) {
	for i, samples := range b.takeTurns(ctx, p, sides) {
		found = append(found, Side{sides[i].name, medians(samples)})
	}
	return found
}

// WriteTable writes the series for people.
func (s *Series) WriteTable(w io.Writer) {
	fmt.Fprintf(w, "%s\n%s\n\n", s.Machine, s.Settings)
	names := slicesx.Map(s.Places[0].Sides, func(one Side) string { return one.Name })
	t := table{append([]string{s.Of}, names...)}
	for _, p := range s.Places {
		t = append(t, append([]string{strconv.Itoa(p.At)}, slicesx.Map(p.Sides, Side.String)...))
	}
	t.write(w)
}
