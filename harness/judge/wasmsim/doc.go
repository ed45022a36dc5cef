// Package wasmsim is the deterministic simulator for a reader's own store in Go, behind make sim-N. Our steps
// have another one, package clustersim.
//
// It compiles the reader's folder to WebAssembly and is that program's operating system. A program in
// WebAssembly has one thread, and learns about the world only through a few dozen calls. So whoever
// answers those calls owns its clock, its randomness, its network and its disk, and a run is a function of
// its seed. Polar Signals made Go deterministic in this way for one process: "(Mostly) Deterministic
// Simulation Testing in Go", 2024.
//
//	source.go, given_http.go the reader's packages; the parts of the given http.go that are replaced
//	instrument.go, guest.go  the calls that are added to them; guest/ holds the code that those call
//	program.go               compiles the result, and then the WebAssembly
//	process.go, wasi*.go     one start of the program, and the calls that it can make
//	simulation.go            one run: virtual time and the nodes; network.go carries their messages
//	plan.go, faults.go       which faults a seed stands for, and what they do; also goroutine_hold.go
//	plan_operations.go       the seeds that aim inside a vote, a snapshot or a leader's write
//	disk_faults.go           power failures between two calls to the disk; stalled syncs
//	client*.go, verdict.go   the workload, and the checkers; also step_down.go
//	draws.go                 the odd keys, odd values and sizes that a seed draws
//	last_restart.go          how every run ends: the power fails everywhere, and everything is read again
//	script_requests.go       the requests apart from the workload, which go into the same history
//	challenge*.go, syncs.go  the phase that a challenge adds to a run; syncs during which goroutines run
//	operator*.go             the operator who changes the members; plan_members.go draws its work
//	worker.go, pool.go       runs in processes of their own, side by side
//	shrink.go                the same failure with fewer faults
//
// Three things keep a run the same after lines that print were added: the clock is stopped while a
// program computes, a print uses up no random number (guest/random.go.txt), and the program collects no
// garbage until its memory is nearly full.
package wasmsim
