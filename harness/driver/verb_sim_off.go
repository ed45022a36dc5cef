//go:build early

package main

var simVerbs map[string]verb
