package check

import (
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"zeyrho/harness/rig/history"
)

// valueOverhead is what MakeValue adds to a value's head and filling: a dot and the checksum.
const valueOverhead = 9

// MakeValue returns the n-th value of a client. The value says whose it is and has about size bytes
// (never fewer than its head and checksum need), and no two are alike. Neither a part of one nor a
// mixture of two passes CheckValue.
func MakeValue(client, n, size int) string {
	body := fmt.Appendf(nil, "c%d.%d.", client, n)
	state := uint32(client)*2654435761 + uint32(n)*40503 + 1
	for len(body) < size-valueOverhead {
		state = state*1664525 + 1013904223
		body = append(body, 'a'+byte(state>>24)%26)
	}
	return fmt.Sprintf("%s.%08x", body, crc32.ChecksumIEEE(body))
}

// CheckValue returns an error if v is not, whole and unchanged, a value that
// MakeValue made.
func CheckValue(v string) error {
	body := len(v) - valueOverhead
	var client, n int
	if body < 0 || v[body] != '.' {
		return errors.New("it has no checksum at its end")
	}
	if _, err := fmt.Sscanf(v, "c%d.%d.", &client, &n); err != nil {
		return errors.New("it does not begin with its writer's number")
	}
	if want := fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(v[:body]))); v[body+1:] != want {
		return fmt.Errorf("it begins like value %d of client %d, but its checksum is wrong", n, client)
	}
	return nil
}

// Torn returns the checker for values made by MakeValue, under keys that begin with prefix. Every
// value that anybody read must have been written to that key, whole.
//
// It does not see whether it was the right value at the time.
func Torn(prefix string) Checker {
	return func(h *history.History) Finding {
		h = splitTxns(h)
		called := make(map[keyValue]int64)
		for _, op := range inCallOrder(h.Ops) {
			w := keyValue{op.Key, op.Value}
			if _, ok := called[w]; !ok && op.Kind == history.Put && !isRefused(op) {
				called[w] = op.Call
			}
		}
		for _, op := range inCallOrder(h.Ops) {
			for _, get := range singleKeyReads(op, nil) {
				if !strings.HasPrefix(get.Key, prefix) || get.Status != history.Done {
					continue
				}
				if err := CheckValue(get.Value); err != nil {
					return tornChecker.violation([]int{get.ID}, "%s: %s", describeReply(get), err)
				}
				if since, ok := called[keyValue{get.Key, get.Value}]; !ok || since > get.Return {
					return tornChecker.violation([]int{get.ID}, "%s, an intact value, but no client had written it to that key", describeReply(get))
				}
			}
		}
		return tornChecker.pass()
	}
}
