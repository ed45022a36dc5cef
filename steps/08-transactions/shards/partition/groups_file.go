package partition

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/internal/strict"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/support/saved"
)

// ReadGroups reads a shard map file. If the file name is "", it returns the default shard map, the variable Two.
func ReadGroups(file string) (Groups, error) {
	if file == "" {
		return Two, nil
	}
	text, err := saved.ReadFile(file)
	if err != nil {
		return nil, err
	}

	const form = `shard map file: it must look like [{"name": "a", "from": "", "at": "http://HOST:PORT"}, {"name": "b", "from": "m", "at": "URL,URL,URL"}]`
	var all Groups
	if err := strict.Unmarshal(text, &all, form); err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%w %s, with at least one group", kv.ErrInvalid, form)
	}
	if err := all.checkFields(); err != nil {
		return nil, err
	}
	return all, nil
}

// checkFields validates the name, split point and addresses of every group. Its error names the group and the
// field of the first mistake.
func (all Groups) checkFields() error {
	owners := map[string]string{}
	for i, g := range all {
		mistake := func(field string, err error) error {
			return fmt.Errorf("%w shard map file: group %d, %.80q: %q: %v", kv.ErrInvalid, i+1, g.Name, field, err)
		}
		if err := all.checkName(i); err != nil {
			return mistake("name", err)
		}
		if err := all.checkFrom(i); err != nil {
			return mistake("from", err)
		}
		if err := g.claimAddresses(owners); err != nil {
			return mistake("at", err)
		}
	}
	return nil
}

// maxName is the most bytes that a group's name may have.
const maxName = 64

// checkName validates the name of the i-th group. The name becomes part of a directory's name, so it must have no
// slashes, and must differ from other names by more than case, which some file systems ignore.
func (all Groups) checkName(i int) error {
	name := all[i].Name
	unfit := func(r rune) bool { return !unicode.IsPrint(r) || r == '/' || r == '\\' }
	switch {
	case name == "" || len(name) > maxName:
		return fmt.Errorf("it has %d bytes, and must have 1 to %d", len(name), maxName)
	case strings.ContainsFunc(name, unfit) || name != strings.TrimSpace(name):
		return errors.New("it must be printable, without slashes, and without a space at either end")
	}

	for j, earlier := range all[:i] {
		if strings.EqualFold(earlier.Name, name) {
			return fmt.Errorf("group %d is called %q already; each needs a name of its own", j+1, earlier.Name)
		}
	}
	return nil
}

// checkFrom checks the first key (split point) of the i-th group.
func (all Groups) checkFrom(i int) error {
	from := all[i].From
	switch {
	case i == 0 && from == "":
		return nil
	case i == 0:
		return fmt.Errorf(`it is %.80q, but the first group must begin at "", so that every key has a group`, from)
	case from <= all[i-1].From:
		return fmt.Errorf("%.80q must come after %.80q, where group %q begins: list the groups in the order of their first keys", from, all[i-1].From, all[i-1].Name)
	}
	return kv.CheckKey(from)
}

// claimAddresses validates the addresses of g, and records in the given map that each of them belongs to g. The map
// goes from an address to a group's name. It is an error if an address is in the map already.
func (g Group) claimAddresses(owners map[string]string) error {
	for _, at := range saved.List(g.At) {
		address, err := Address(at)
		if err != nil {
			return err
		}
		if owner, taken := owners[address]; taken {
			return fmt.Errorf("%.80q is %s, where group %q has a node already; each node needs an address of its own", at, address, owner)
		}
		owners[address] = g.Name
	}
	return nil
}

// Address returns the HOST:PORT of a node's URL, in canonical form: http://LocalHost and http://127.0.0.1:80/
// both give 127.0.0.1:80.
func Address(at string) (string, error) { return addressbook.Address(at) }
