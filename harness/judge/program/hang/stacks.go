package hang

import (
	"os"
	"strconv"
	"strings"

	"zeyrho/harness/util/lazyregexp"
	"zeyrho/harness/util/slicesx"
)

// This file reads the stacks that Go, Java and Python print, and keeps the frames of the reader's own files.

// state is what a thread is doing, in the order in which threads are shown.
type state int

const (
	running state = iota
	awaitsLock
	elsewhere // it waits for something else, or the stack does not say
)

type thread struct {
	state  state
	frames []frame // innermost first
}

type frame struct {
	function, file string
	line           int
}

func newFrame(function, file, line string) frame {
	number, _ := strconv.Atoi(line) // a pattern has matched digits
	return frame{function, file, number}
}

// source returns the frame's line of code, or "" if the file cannot be read.
func (f frame) source() string {
	if info, err := os.Stat(f.file); err != nil || !info.Mode().IsRegular() || info.Size() > 1<<20 {
		return ""
	}
	text, _ := os.ReadFile(f.file)
	lines := strings.Split(string(text), "\n")
	if f.line < 1 || f.line > len(lines) {
		return ""
	}
	return strings.TrimSpace(lines[f.line-1])
}

// parseStacks returns the threads that are in the reader's code. All three languages end a stack with an empty line.
func parseStacks(dump string) (threads []thread) {
	goRoot := ""
	if m := goRuntime().FindStringSubmatch(dump); m != nil {
		goRoot = m[1]
	}
	for stack := range strings.SplitSeq(dump, "\n\n") {
		for _, t := range []thread{parseGo(stack, goRoot), parseJava(stack), parsePython(stack)} {
			if t.frames != nil {
				threads = append(threads, t)
			}
		}
	}
	return threads
}

var (
	goRuntime = lazyregexp.New(`\t(.*)runtime/proc\.go:`)
	goHeading = lazyregexp.New(`(?m)^goroutine \d+ .*?\[(.*?)\]( \{.*\})?:$`) // the braces hold its labels
	goFrame   = lazyregexp.New(`(?m)^(\S+)\(.*\)\n\t(.+\.go):(\d+)`)
	goWrapper = lazyregexp.New(`\.(gowrap|deferwrap)\d+$`)
)

// parseGo reads a goroutine. root is the folder of the standard library, or "" if the paths were trimmed.
func parseGo(stack, root string) (t thread) {
	heading := goHeading().FindStringSubmatch(stack)
	switch {
	case heading == nil:
		return t
	case strings.Contains(heading[1], "Mutex"):
		t.state = awaitsLock
	case !strings.HasPrefix(heading[1], "runn"): // running or runnable
		t.state = elsewhere
	}
	for _, m := range goFrame().FindAllStringSubmatch(stack, -1) {
		function, isMain := strings.CutPrefix(m[1], "main.")
		isLibrary := strings.HasPrefix(m[2], root) || strings.Contains(m[2], "@v")
		if (isMain || !isLibrary) && !goWrapper().MatchString(function) {
			t.frames = append(t.frames, newFrame(function, m[2], m[3]))
		}
	}
	return t
}

var (
	javaFrame = lazyregexp.New(`\tat (\S+)\(([^/:()]+):(\d+)\)`) // a frame of the JDK names its module before a slash
	javaLock  = lazyregexp.New(`State: BLOCKED|Lock\.lock(Interruptibly)?\(|Semaphore\.acquire`)
)

func parseJava(stack string) (t thread) {
	switch {
	case !strings.Contains(stack, "java.lang.Thread.State"): // the report on a deadlock repeats stacks
		return t
	case javaLock().MatchString(stack):
		t.state = awaitsLock
	case !strings.Contains(stack, "State: RUNNABLE"), strings.Contains(stack, "Native Method"): // such as accept
		t.state = elsewhere
	}
	t.frames = slicesx.Map(javaFrame().FindAllStringSubmatch(stack, -1), func(m []string) frame { return newFrame(m[1], m[2], m[3]) })
	return t
}

var (
	pythonFrame   = lazyregexp.New(`File "(.+)", line (\d+),? in (\S+)`)
	pythonLibrary = lazyregexp.New(`/lib(64)?/python3|^<`)
	pythonLock    = lazyregexp.New(`^with [\w.]+:|\.acquire\(|_lock\.__enter__\(`)
)

// omitsThreads is what faulthandler prints in a Python without the GIL, where it shows only one thread.
const omitsThreads = "Cannot show all threads"

// parsePython reads a thread in the format of faulthandler. A lock has no frame, so the innermost line of code must tell.
func parsePython(stack string) (t thread) {
	if !strings.Contains(stack, "(most recent call first)") {
		return t
	}
	all := slicesx.Map(pythonFrame().FindAllStringSubmatch(stack, -1), func(m []string) frame { return newFrame(m[3], m[1], m[2]) })
	t.state = elsewhere
	if all != nil {
		if code := all[0].source(); pythonLock().MatchString(code) && !strings.Contains(code, "waiter.acquire") { // that is Condition.wait
			t.state = awaitsLock
		}
	}
	t.frames = slicesx.Filter(all, func(f frame) bool { return !pythonLibrary().MatchString(f.file) })
	return t
}
