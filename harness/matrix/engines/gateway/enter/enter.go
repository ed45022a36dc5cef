// Package enter lets a program that is not a test enter a bubble of testing/synctest.
//
// It stands apart from package gateway, which links in steps 05 to 08. A reader of the early steps
// should not have to wait for those.
package enter

import "testing"

// Test calls f with a *testing.T, which synctest needs and which only package testing can make.
// It is for programs, which may call it once. A test has a T already.
func Test(f func(*testing.T)) {
	done := make(chan struct{})
	only := testing.InternalTest{Name: "program", F: func(t *testing.T) {
		f(t)
		close(done)
		select {} // otherwise testing.Main would end the process
	}}
	matchAll := func(string, string) (bool, error) { return true, nil }
	go testing.Main(matchAll, []testing.InternalTest{only}, nil, nil)
	<-done
}
