//go:build early

package main

import "fmt"

var simVerbs map[string]verb

func openNodeState(column string) (listableStore, error) {
	return nil, fmt.Errorf("-column %q: this driver was built for steps 01 to 04", column)
}
