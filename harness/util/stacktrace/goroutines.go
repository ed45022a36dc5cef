package stacktrace

import (
	"regexp"
	"slices"
	"strings"
)

// This file reads the stacks of several goroutines, as SIGQUIT and the race detector print them.

// maxPlaces is how many places a sentence names.
const maxPlaces = 3

// Each of these matches the stacks of some goroutines.
var (
	anyGoroutine = regexp.MustCompile(`(?m)^goroutine \d+ `)
	awaitsLock   = regexp.MustCompile(`(?m)^goroutine \d+ .*\[sync\.(RW)?Mutex`)
	isRunning    = regexp.MustCompile(`(?m)^goroutine \d+ .*\[(running|runnable|preempted|syscall|GC assist)`)
	isOfTest     = regexp.MustCompile(`_test\.go:\d+`)
	access       = regexp.MustCompile(`(?mi)^(?:previous )?(?:atomic )?(read|write) at 0x`)
)

// Locked says which functions wait for a mutex, or returns "" if none does.
func Locked(dump string) string {
	if places := innermost(dump, awaitsLock); places != "" {
		return "waits for a lock that nobody releases, in " + places
	}
	return ""
}

// Blocked says where a program waits in which nothing runs. Some goroutines wait in any program, so
// it prefers those that wait for a lock, and then a test's goroutines.
func Blocked(dump string) string {
	if locked := Locked(dump); locked != "" {
		return locked
	}
	for _, kind := range []*regexp.Regexp{isOfTest, anyGoroutine} {
		if places := innermost(dump, kind); places != "" {
			return "waits for ever in " + places
		}
	}
	return "waits for ever" + In(dump)
}

// Spinning says where a program runs without end. The loop may be in a caller, so it names those too.
func Spinning(dump string) string {
	for _, stack := range stacks(dump, isRunning) {
		if calls := Calls(stack); calls != "" {
			return "spins in " + calls
		}
	}
	if strings.Contains(dump, "stack unavailable") { // the signal has reached another thread
		return "spins, but Go could not see where this time"
	}
	running := strings.Join(stacks(dump, isRunning), "\n\n")
	if place := Of(running); place != "" && Calls(dump) == "" { // an inlined function can be missing from the stack
		return "spins in " + place + ", or in a function that it calls"
	}
	return "spins, and " + Blocked(dump) // in virtual time, the timers of a blocked program keep it busy
}

// Crashed is like In, but looks past a test's own functions in the goroutine that has crashed.
func Crashed(dump string) string {
	if all := stacks(dump, anyGoroutine); len(all) > 0 {
		if places := Places(all[0]); places != nil {
			return " in " + places[0]
		}
	}
	return In(dump)
}

// Race describes both sides of the first data race in a program's output, a line for each. It returns "" if there is none.
func Race(output string) string {
	sides := stacks(output, access)
	if len(sides) < 2 {
		return ""
	}
	return "A data race. One goroutine " + describeAccess(sides[1]) + ".\nAnother " + describeAccess(sides[0]) + "."
}

// describeAccess names the function that touched the memory, and its callers, one of which should hold a lock.
func describeAccess(stack string) string {
	verb := strings.ToLower(access.FindStringSubmatch(stack)[1]) + "s"
	if calls := Calls(stack); calls != "" {
		return verb + " in " + calls
	}
	return verb + In(stack)
}

// Calls names the innermost functions of a step in one stack, leaving out test code. It returns "" if there is none.
func Calls(stack string) string {
	places := Places(stack)
	return strings.Join(places[:min(len(places), maxPlaces)], ", called by ")
}

// stacks returns the stacks of one kind.
func stacks(dump string, kind *regexp.Regexp) []string {
	return slices.DeleteFunc(strings.Split(dump, "\n\n"), func(stack string) bool { return !kind.MatchString(stack) })
}

// innermost lists the places at which the goroutines of one kind stand.
func innermost(dump string, kind *regexp.Regexp) string {
	var all []string
	for _, stack := range stacks(dump, kind) {
		if places := Places(stack); places != nil && !slices.Contains(all, places[0]) {
			all = append(all, places[0])
		}
	}
	return strings.Join(all[:min(len(all), maxPlaces)], " and in ")
}

// Places returns the places of a stack that lie in a step's own code, the innermost first.
func Places(stack string) (places []string) {
	for _, m := range frame.FindAllStringSubmatch(stack, -1) {
		if !strings.HasSuffix(m[2], "_test.go") {
			places = append(places, placeOf(m))
		}
	}
	return places
}
