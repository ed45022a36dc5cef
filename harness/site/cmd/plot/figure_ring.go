package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"zeyrho/harness/site/svg"
)

const ringStyle = `
text { fill: var(--ink); text-anchor: middle; dominant-baseline: central; }
.head, .moved { font-weight: bold; }
.note { fill: var(--note); font-size: 12px; }
.arc { fill: none; stroke-width: 5; }
.mark { fill: var(--ground); stroke-width: 2; }
.key { fill: var(--ink); }
.pin { stroke: var(--ink); }
.a { stroke: var(--one); } .b { stroke: var(--two); } .c { stroke: var(--right); }
.arc.c { stroke-dasharray: 7 3; }
`

const ringRadius = 78

// hashRing holds the names of the marks on a ring, such as "a1", in clockwise order.
type hashRing []string

// ringAngle returns the place of a name on the ring: its SHA-256, in radians clockwise from the top.
func ringAngle(name string) float64 {
	sum := sha256.Sum256([]byte(name))
	return float64(binary.BigEndian.Uint64(sum[:])) / (1 << 64) * 2 * math.Pi
}

// newHashRing gives each group two marks.
func newHashRing(groups ...string) hashRing {
	var r hashRing
	for _, group := range groups {
		r = append(r, group+"1", group+"2")
	}
	slices.SortFunc(r, func(a, b string) int { return cmp.Compare(ringAngle(a), ringAngle(b)) })
	return r
}

// owner returns the group of the first mark clockwise from key.
func (r hashRing) owner(key string) string {
	for _, mark := range r {
		if ringAngle(mark) >= ringAngle(key) {
			return mark[:1]
		}
	}
	return r[0][:1]
}

// drawRing draws a ring of two groups, and below it the same ring with a third.
func drawRing(w io.Writer) error {
	const title = "Consistent hashing: a new group takes over only the arcs before its marks"
	two, three := newHashRing("a", "b"), newHashRing("a", "b", "c")

	var b strings.Builder
	two.draw(&b, 0, "Groups a and b, with two marks each", two)
	three.draw(&b, 280, "Group c joins, and two keys move", two)

	_, err := io.WriteString(w, svg.File(360, 560, title, ringStyle, b.String()))
	return err
}

// draw draws r below top, and stresses the keys that had another owner in previous.
func (r hashRing) draw(b *strings.Builder, top int, title string, previous hashRing) {
	fmt.Fprintf(b, `<text class="head" x="180" y="%d">%s</text>`+"\n", top+18, title)
	fmt.Fprintf(b, `<g transform="translate(180 %d)">`+"\n", top+140)
	b.WriteString(`<text class="note" y="-9">walk</text><text class="note" y="9">clockwise</text>` + "\n")

	from := r[len(r)-1]
	for _, mark := range r {
		drawRingArc(b, from, mark)
		from = mark
	}
	for _, key := range []string{"kim", "ann", "eve", "ida", "tom"} {
		drawRingKey(b, key, r.owner(key), previous.owner(key))
	}
	for _, mark := range r {
		x, y := ringPlace(mark, ringRadius)
		labelX, labelY := ringPlace(mark, ringRadius-20)
		fmt.Fprintf(b, `<circle class="mark %s" cx="%d" cy="%d" r="6"/>`, mark[:1], x, y)
		fmt.Fprintf(b, `<text class="head" x="%d" y="%d">%s</text>`+"\n", labelX, labelY, mark)
	}
	b.WriteString("</g>\n")
}

// drawRingArc draws the arc that ends at mark, in the style of its group.
func drawRingArc(b *strings.Builder, from, mark string) {
	large := 0
	if math.Sin(ringAngle(mark)-ringAngle(from)) < 0 {
		large = 1
	}
	x1, y1 := ringPlace(from, ringRadius)
	x2, y2 := ringPlace(mark, ringRadius)
	fmt.Fprintf(b, `<path class="arc %s" d="M%d %d A%d %d 0 %d 1 %d %d"/>`+"\n", mark[:1], x1, y1, ringRadius, ringRadius, large, x2, y2)
}

// drawRingKey pins a key to the ring and names its owner.
func drawRingKey(b *strings.Builder, key, owner, previous string) {
	x1, y1 := ringPlace(key, ringRadius)
	x2, y2 := ringPlace(key, ringRadius+17)
	fmt.Fprintf(b, `<path class="pin" d="M%d %d L%d %d"/><circle class="key" cx="%d" cy="%d" r="3"/>`, x1, y1, x2, y2, x2, y2)

	class, label := "stays", key+": "+owner
	if owner != previous {
		class, label = "moved", key+": "+previous+" → "+owner
	}
	anchor, gap := "start", 7
	if x2 < 0 {
		anchor, gap = "end", -7
	}
	fmt.Fprintf(b, `<text class="%s" style="text-anchor: %s" x="%d" y="%d">%s</text>`+"\n", class, anchor, x2+gap, y2, label)
}

// ringPlace returns the point in the direction of a name, at radius from the ring's centre.
func ringPlace(name string, radius float64) (x, y int) {
	sin, cos := math.Sincos(ringAngle(name))
	return int(math.Round(radius * sin)), int(math.Round(-radius * cos))
}
