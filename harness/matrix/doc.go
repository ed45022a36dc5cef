// Package matrix defines the fault-injection scenarios for our eight steps, and the result that each step must
// show.
//
// A scenario is a question put to every step: a workload, faults, and the checkers that judge the
// result. A cell is one scenario against one step, in one world, with the answer that the course
// expects. Some cells are expected to fail: they are the reason for the next step.
//
// Each cell is also a subtest of TestMatrix, which runs only if -run selects it:
//
//	go test ./harness/matrix -run 'Matrix/kill-restart/04'
//
// catalog.go lists the rows. Package rig runs a cell on real processes, with the help of the files adapter*.go. A
// child process, the driver, runs those that use a step as a library.
package matrix
