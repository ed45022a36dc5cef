package spans

import "zeyrho/steps/01-map/kv"

// OfPage returns the keys that a page of r speaks for: any of them that is not on the page does not exist.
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

// Clip returns the part of s that lies in a group's share. If to is "", the share has no end.
func (s Span) Clip(from, to string) Span {
	s.From = max(s.From, from)
	if to != "" {
		s.Before = min(s.Before, to)
	}
	return s
}
