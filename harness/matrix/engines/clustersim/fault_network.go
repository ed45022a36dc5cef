package clustersim

import (
	"math/rand/v2"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/steps/05-replication/node"
)

// injectLinkFault breaks links for a while, or makes them slow.
func (w *world) injectLinkFault(h *host, f *Fault) {
	to := w.pick(f.To, f.Draw)
	links := w.links(h, to, f)
	if len(links) == 0 {
		return
	}
	name, text := "", string(f.Kind)+f.strength()
	if f.To != "" {
		name = to.id.String()
	}
	w.count(string(f.Kind), 1)
	w.tell("%s", sentence(h.id.String(), name, describe.Fault(text)))
	var events []int
	for _, l := range links {
		events = append(events, w.event(history.Event{Kind: history.Fault, Node: l[0].String(), To: l[1].String(), Text: text}))
	}
	change := func(by int) {
		for _, l := range links {
			if link := &w.net.links[l[0]][l[1]]; f.Kind == SlowLink {
				link.slow += by * f.Size
			} else {
				link.cut += by
			}
		}
	}
	by, over := 1, false
	change(by)
	var flap func() // restores and cuts the links in turn
	flap = func() {
		w.after(time.Duration(20+w.net.rng.IntN(200))*time.Millisecond, func() {
			if !over {
				by = -by
				change(by)
				flap()
			}
		})
	}
	if f.Kind == Flap {
		flap()
	}
	w.lasting(f, func() {
		over = true
		if by > 0 {
			change(-1)
		}
	}, events...)
}

// links returns the links that a fault affects.
func (w *world) links(h, to *host, f *Fault) (links [][2]node.ID) {
	side := w.side(h, f)
	for _, a := range w.all {
		for _, b := range w.all {
			hit := false
			switch f.Kind {
			case Cut, Flap:
				hit = a == h && b == to
			case Deaf:
				hit = b == h
			case Mute:
				hit = a == h
			case SlowLink:
				hit = a == h && (to == nil || b == to) || to == nil && b == h
			case Split:
				hit = side[a.id] != side[b.id]
			case Bridge:
				hit = a != h && b != h && side[a.id] != side[b.id]
			}
			if hit && a != b {
				links = append(links, [2]node.ID{a.id, b.id})
			}
		}
	}
	return links
}

// side draws the nodes on h's side of a network partition: f.Size of them including h, or for a
// Bridge, h and half of the others.
func (w *world) side(h *host, f *Fault) []bool {
	size := f.Size
	if f.Kind == Bridge {
		size = len(w.all)/2 + 1
	}
	side := make([]bool, len(w.all)+1)
	side[h.id] = true
	for _, i := range rand.New(rand.NewPCG(f.Draw, 2)).Perm(len(w.all)) {
		if id := w.all[i].id; id != h.id && size > 1 {
			side[id] = true
			size--
		}
	}
	return side
}

// injectMessageFault makes the network worse for a while, between nodes or for clients.
func (w *world) injectMessageFault(f *Fault) {
	w.net.chances[f.Kind] += f.Size
	event := w.fired(f, "", "", "%s%s", f.Kind, f.strength())
	w.lasting(f, func() { w.net.chances[f.Kind] -= f.Size }, event)
}
