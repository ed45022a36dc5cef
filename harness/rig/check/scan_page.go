package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
)

// A page of a scan says something not only about its items, but about every key that it could have
// shown and did not.

// checkPageShape returns what is wrong with a page, whatever the store holds: items that are out of order,
// repeated, outside the range or too many, or an empty page with More set. It returns "" for a good
// page. (A page may be shorter than its limit, since a store may also cap its bytes.)
func checkPageShape(op *history.Op) string {
	if op.Limit > 0 && len(op.Items) > op.Limit {
		return fmt.Sprintf("got %s", describe.Plural(len(op.Items), "key"))
	}
	if op.More && len(op.Items) == 0 {
		return "got an empty page with “more” set, so there is no key to continue after"
	}
	for i, it := range op.Items {
		switch {
		case !strings.HasPrefix(it.Key, op.Key):
			return fmt.Sprintf("got %s, which does not have that prefix", quote(it.Key))
		case it.Key <= op.After:
			return fmt.Sprintf("got %s, which does not come after %s", quote(it.Key), quote(op.After))
		case i > 0 && it.Key == op.Items[i-1].Key:
			return fmt.Sprintf("got %s twice", quote(it.Key))
		case i > 0 && it.Key < op.Items[i-1].Key:
			return fmt.Sprintf("got %s after %s: the page is not sorted", quote(it.Key), quote(op.Items[i-1].Key))
		}
	}
	return ""
}

// pageCovers reports whether a page says anything about key, either present or absent.
func pageCovers(op *history.Op, key string) bool {
	return strings.HasPrefix(key, op.Key) && key > op.After && (!op.More || key <= op.Items[len(op.Items)-1].Key)
}

// coveredKeys returns the keys that a page covers. The keys must be sorted.
func coveredKeys(op *history.Op, keys []string) []string {
	keys = keysInRange(keys, op.Key, op.After)
	return keys[:sort.Search(len(keys), func(i int) bool { return !pageCovers(op, keys[i]) })]
}

// keysInRange returns the keys that have the prefix and are greater than after. The keys must be sorted.
func keysInRange(keys []string, prefix, after string) []string {
	keys = keys[sort.Search(len(keys), func(i int) bool { return keys[i] >= prefix && keys[i] > after }):]
	return keys[:sort.Search(len(keys), func(i int) bool { return !strings.HasPrefix(keys[i], prefix) })]
}

// maxOmittedKeys limits what the pages of a history may say about keys that they do not show. Each such
// key is one more read to check and takes no space in the history.
const maxOmittedKeys = 10_000_000

// countOmittedKeys counts the keys that the pages of h cover and do not show, page by page.
func countOmittedKeys(h *history.History) int {
	keys := keysOf(h)
	n := 0
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Kind == history.Scan && op.Outcome == history.OK && checkPageShape(op) == "" {
			n += len(coveredKeys(op, keys)) - len(op.Items)
		}
	}
	return n
}

// pageHasKey reports whether key is on a page.
func pageHasKey(op *history.Op, key string) bool {
	_, ok := slices.BinarySearchFunc(op.Items, key, func(it history.Item, k string) int { return cmp.Compare(it.Key, k) })
	return ok
}

// singleKeyReads returns what op says about single keys, as gets. A get is returned as it is. A scan becomes
// a get of every key it shows, and of every one of the sorted keys that it covers.
func singleKeyReads(op *history.Op, keys []string) []*history.Op {
	if op.Outcome != history.OK {
		return nil
	}
	if op.Kind == history.Get {
		return []*history.Op{op}
	}
	if op.Kind != history.Scan || checkPageShape(op) != "" {
		return nil
	}
	one := *op
	one.Kind, one.After, one.Limit, one.Items, one.More = history.Get, "", 0, nil, false
	var gets []*history.Op
	for _, it := range op.Items {
		one.Key, one.Value, one.Version, one.Status = it.Key, it.Value, it.Version, history.Done
		gets = append(gets, new(one))
	}
	for _, key := range coveredKeys(op, keys) {
		if !pageHasKey(op, key) {
			one.Key, one.Value, one.Version, one.Status = key, "", 0, history.Absent
			gets = append(gets, new(one))
		}
	}
	return gets
}

// keysOf returns all the keys that a history's operations name, sorted.
func keysOf(h *history.History) []string {
	m := make(map[string]bool)
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Kind != history.Scan {
			m[op.Key] = true
		}
		for _, it := range op.Items {
			m[it.Key] = true
		}
	}
	return slices.Sorted(maps.Keys(m))
}
