package partition

import (
	"fmt"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/01-map/saved"
	"zeyrho/steps/08-transactions/mvcc"
)

// ReadGroups reads the map of partitions from a file. If file is "", it returns Two.
func ReadGroups(file string) (Groups, error) {
	if file == "" {
		return Two, nil
	}
	text, err := saved.ReadFile(file)
	if err != nil {
		return nil, err
	}

	const form = `map of partitions: it must look like [{"name": "a", "from": "", "at": "http://HOST:PORT"}, {"name": "b", "from": "m", "at": "URL,URL,URL"}]`
	names := mvcc.Names{"name": nil, "from": nil, "at": nil}
	var all Groups
	if err := mvcc.Parse(text, &all, names, form); err != nil {
		return nil, err
	}

	for i, g := range all {
		hasOwnName := g.Name != "" && all.named(g.Name) == i
		if !hasOwnName || !all.inOrder(i) {
			return nil, fmt.Errorf(`%w map of partitions: group %d, %q from %q: each needs a name of its own, and they must be in the order of their first keys, starting with ""`, kv.ErrInvalid, i+1, g.Name, g.From)
		}
	}
	return all, nil
}

// inOrder reports whether the i-th group begins after the previous group. The first must begin at
// "", so that every key has a group.
func (all Groups) inOrder(i int) bool {
	if i == 0 {
		return all[i].From == ""
	}
	return all[i].From > all[i-1].From
}
