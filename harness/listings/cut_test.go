package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEveryCutIsMarkedAndEveryMarkIsACut(t *testing.T) {
	source := strings.Split("a(),,b(),c(),d()", ",")
	for listing, fits := range map[string]bool{
		"a(),b(),c(),d()":         true,
		"a(),\t// … the rest,d()": true,
		"// …,c(),// …":           true,
		"a(),d()":                 false,
		"a(),b()":                 false,
		"b(),c(),d()":             false,
		"a(),// …,b(),c(),d()":    false,
		"a(),// …,x()":            false,
		"// …,c(),b(),// …":       false,
	} {
		assert.Equal(t, fits, checkCuts(strings.Split(listing, ","), source) == nil, listing)
	}
}
