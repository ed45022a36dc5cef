package stages

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/edgecase"
)

// This file tries all the odd keys and values that a later test may draw, in every place where they can stand.

// edgeCaseProbes gives the odd values to the odd keys, to save requests. With a hundred of those, a store would cut its
// log, and a bug in its snapshots would fail the test on which all others depend.
func (g *prober) edgeCaseProbes() (all []probe) {
	values := edgecase.Values()
	for i, key := range edgecase.Keys() {
		value := "plain"
		if i < len(values) {
			value = values[i]
		}
		all = append(all, g.itemProbes(key, value)...)
	}
	return all
}

// itemProbes writes, reads, lists and deletes a key. No other key may begin with the same character.
func (g *prober) itemProbes(key, value string) []probe {
	path, initial := curl.KeyPath(key), string([]rune(key)[0])
	rule := fmt.Sprintf("A key is any text, here %s, and a value is any bytes", describe.QuotedExcerpt(key))
	written := fmt.Sprintf("The last PUT wrote the key %s, as %s", describe.QuotedExcerpt(key), describe.Excerpt(path))
	if strings.Contains(path, "+") {
		written += ". In a path, + is a plus. Only in a query does it stand for a space"
	}
	following := fmt.Sprintf("/kv?prefix=%s&after=%s", url.QueryEscape(initial), url.QueryEscape(key))
	noneFollows := fmt.Sprintf("No key begins with the character %q and comes after %s", initial, describe.QuotedExcerpt(key))
	return []probe{
		{curl.Request{Method: "PUT", Path: path, Body: value}, because(rule, g.expectWritten)},
		{curl.Request{Method: "GET", Path: path}, because(rule, g.expectValue(value))},
		{curl.Request{Method: "GET", Path: "/kv?prefix=" + url.QueryEscape(key)}, because(written, g.expectListed(key, value))},
		{curl.Request{Method: "GET", Path: following}, because(noneFollows, expectEmptyPage)},
		{curl.Request{Method: "DELETE", Path: path}, because(written, g.expectWritten)},
	}
}

// expectListed expects a list of one item. It reads the answer as later tests do, and leaves its form to expectPage.
func (g *prober) expectListed(key, value string) func(curl.Reply) string {
	return func(a curl.Reply) string {
		version := strings.Trim(g.lastETag, `"`)
		items, more, _ := a.Page()
		if len(items) == 1 && !more && items[0].Key == key && items[0].Value == value && fmt.Sprint(items[0].Version) == version {
			return ""
		}
		encoded := base64.StdEncoding.EncodeToString([]byte(value))
		return fmt.Sprintf(`200 OK, and the body {"items":[{"key":%s,"value":%s,"version":%s}],"more":false}, where the value is in standard base64`,
			describe.Excerpt(jsonOf(key)), describe.QuotedExcerpt(encoded), version)
	}
}

func expectEmptyPage(a curl.Reply) string {
	if items, more, ok := a.Page(); ok && len(items) == 0 && !more {
		return ""
	}
	return `200 OK, and the body {"items":[],"more":false}`
}

// edgeCaseTxnProbes puts the odd keys into all three parts of a transaction, which hello cannot ask for.
func (g *prober) edgeCaseTxnProbes() []probe {
	keys, values := edgecase.Keys(), edgecase.TextValues()
	puts := map[string]string{}
	var conditions []string
	var present, absent []probe
	for i, key := range keys {
		puts[key] = values[i%len(values)]
		conditions = append(conditions, jsonOf(key)+":NOW")
		read := curl.Request{Method: "GET", Path: curl.KeyPath(key)}
		present = append(present, probe{read, because("The last transaction wrote this key", g.expectValue(puts[key]))})
		absent = append(absent, probe{read, because("The last transaction deleted this key", hasStatus(404))})
	}
	write := curl.Request{Method: "POST", Path: "/txn", Body: fmt.Sprintf(`{"put":%s}`, jsonOf(puts))}
	remove := curl.Request{Method: "POST", Path: "/txn", Body: fmt.Sprintf(`{"if":{%s},"delete":%s}`, strings.Join(conditions, ","), jsonOf(keys))}
	return slices.Concat([]probe{{write, g.expectCommitted}}, present, []probe{{remove, g.expectCommitted}}, absent)
}

func jsonOf(texts any) string {
	encoded, _ := json.Marshal(texts) // strings can always be encoded
	return string(encoded)
}
