// Package spans is an interval tree: it stores key ranges, and finds the ones that overlap a given range.
//
// It is a binary search tree, ordered by where the ranges begin. Each node also stores the greatest end of any
// range in its subtree. Pseudo-random priorities keep the tree balanced (a treap). It is copy-on-write, like the
// tree of step 06: a change copies one path and shares the other nodes, so earlier sets stay valid.
package spans

import (
	"cmp"
	"strings"

	"zeyrho/steps/01-map/kv"
)

// Span is a half-open key range: the keys k with From ≤ k < Before.
type Span struct{ From, Before string }

// Key returns the span that holds only key.
func Key(key string) Span {
	next := key + "\x00"
	return Span{next[:len(key)], next}
}

func (s Span) isEmpty() bool { return s.From >= s.Before }

// Set is a set of spans, each with an owner. It is immutable. The zero Set is empty.
type Set struct {
	root  *node
	added uint64 // how many spans have ever been added; seeds the next node's pseudo-random priority
}

type entry struct {
	Span
	owner string
}

func (e entry) compare(other entry) int {
	return cmp.Or(strings.Compare(e.From, other.From), strings.Compare(e.Before, other.Before), strings.Compare(e.owner, other.owner))
}

type node struct {
	*entry
	priority    uint64 // the treap's heap order: no descendant has a higher priority
	maxEnd      string // the greatest end (Span.Before) of any span in this subtree
	left, right *node
}

// withChildren returns a copy of n with the given children, and with maxEnd recomputed.
func (n node) withChildren(left, right *node) *node {
	n.left, n.right, n.maxEnd = left, right, n.Before
	if left != nil {
		n.maxEnd = max(n.maxEnd, left.maxEnd)
	}
	if right != nil {
		n.maxEnd = max(n.maxEnd, right.maxEnd)
	}
	return &n
}

// IsEmpty reports whether s has no spans.
func (s Set) IsEmpty() bool { return s.root == nil }

// With returns s with one more span. A span that is added twice has to be removed twice.
func (s Set) With(span Span, owner string) Set {
	if !span.isEmpty() {
		s.added++
		s.root = s.root.insert(node{entry: &entry{span, owner}, priority: scramble(s.added)})
	}
	return s
}

// scramble turns a counter into numbers that look random, as SplitMix64 does.
func scramble(n uint64) uint64 {
	n *= 0x9e3779b97f4a7c15
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}

func (n *node) insert(leaf node) *node {
	switch {
	case n == nil || leaf.priority > n.priority:
		return leaf.withChildren(n.split(*leaf.entry))
	case leaf.compare(*n.entry) < 0:
		return n.withChildren(n.left.insert(leaf), n.right)
	default:
		return n.withChildren(n.left, n.right.insert(leaf))
	}
}

// split divides the tree at n into two: the entries that sort before e, and all the others.
func (n *node) split(e entry) (before, rest *node) {
	if n == nil {
		return nil, nil
	}
	if n.compare(e) < 0 {
		before, rest = n.right.split(e)
		return n.withChildren(n.left, before), rest
	}
	before, rest = n.left.split(e)
	return before, n.withChildren(rest, n.right)
}

// Without returns a copy of s from which the given owner's span has been removed.
func (s Set) Without(span Span, owner string) Set {
	s.root = s.root.remove(entry{span, owner})
	return s
}

func (n *node) remove(e entry) *node {
	if n == nil {
		return nil
	}
	switch order := e.compare(*n.entry); {
	case order < 0:
		return n.withChildren(n.left.remove(e), n.right)
	case order > 0:
		return n.withChildren(n.left, n.right.remove(e))
	default:
		return join(n.left, n.right)
	}
}

// join merges two trees into one. No entry of left may come after an entry of right.
func join(left, right *node) *node {
	switch {
	case left == nil || right == nil:
		return cmp.Or(left, right)
	case left.priority > right.priority:
		return left.withChildren(left.left, join(left.right, right))
	default:
		return right.withChildren(join(left, right.left), right.right)
	}
}

// Owners calls yield with the owner of each span in s that overlaps the given span. It stops and returns false as
// soon as yield returns false.
func (s Set) Owners(span Span, yield func(owner string) bool) bool {
	return span.isEmpty() || s.root.visit(span, yield)
}

func (n *node) visit(span Span, yield func(string) bool) bool {
	if n == nil || n.maxEnd <= span.From {
		return true
	}
	if !n.left.visit(span, yield) {
		return false
	}
	if n.From >= span.Before { // n begins too late to overlap, and so does everything to its right
		return true
	}
	if n.Before > span.From && !yield(n.owner) {
		return false
	}
	return n.right.visit(span, yield)
}

// OfPage returns the key range that one page of a scan of r covers. The page lists every key that exists in that
// key range.
func OfPage(r kv.Range, page kv.Page) Span {
	s := Span{
		From:   max(r.Prefix, r.After+"\x00"),
		Before: r.Prefix + "\xff", // greater than every key with that prefix
	}
	if page.More && len(page.Items) > 0 {
		s.Before = Key(page.Items[len(page.Items)-1].Key).Before
	}
	return s
}

// Clip returns the intersection of s with the key range [from, to). An empty upper bound, "", means no upper bound.
func (s Span) Clip(from, to string) Span {
	s.From = max(s.From, from)
	if to != "" {
		s.Before = min(s.Before, to)
	}
	return s
}
