package kv_test

import (
	"fmt"
	"testing"

	"zeyrho/steps/01-map/kv"
)

// A scan looks at every key. Any cost beyond that must depend only on how much it returns.
func BenchmarkScanOfAMillionKeys(b *testing.B) {
	m := kv.NewMap()
	for i := range 1_000_000 {
		key := fmt.Sprintf("key/%d", i*7919%1_000_000)
		m.Apply(kv.Entry{Version: kv.Version(i + 1), Command: kv.Put(key, nil)})
	}
	for _, r := range []kv.Range{{Limit: 1}, {Limit: 1000}, {}, {Prefix: "key/9999", Limit: 1}, {After: "key/5", Limit: 1}} {
		b.Run(fmt.Sprintf("prefix=%s,after=%s,limit=%d", r.Prefix, r.After, r.Limit), func(b *testing.B) {
			for b.Loop() {
				m.Scan(r)
			}
		})
	}
}
