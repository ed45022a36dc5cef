// Package sink writes the diverted prints to a file.
//
// Package debugprint compiles it into a step to which a reader has added prints. Each process writes a file of its own.
package sink

import (
	"fmt"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
)

// Variable is the environment variable that names the folder for the files.
const Variable = "ZEYRHO_PRINTS"

// maxPrints is how many prints of a process are kept. A flood would fill the disk, and make the store miss its deadlines.
const maxPrints = 2000

var count atomic.Int64

var nowhere = sync.OnceValue(func() *os.File {
	f, _ := os.OpenFile(os.DevNull, os.O_WRONLY, 0) // a nil file drops what it is given, too
	return f
})

var file = sync.OnceValue(func() *os.File {
	f, err := os.CreateTemp(os.Getenv(Variable), filepath.Base(os.Args[0])+"-*.txt")
	if err != nil {
		return nowhere()
	}
	fmt.Fprintln(f, "$", strings.Join(os.Args, " "))
	return f
})

// admit counts a print, and reports whether to keep it.
func admit() bool {
	n := count.Add(1)
	if n == maxPrints+1 {
		fmt.Fprintf(file(), "\n(only the first %d prints are kept)\n", maxPrints)
	}
	return n <= maxPrints
}

// Stream stands in for os.Stdout and os.Stderr.
func Stream() *os.File {
	if !admit() {
		return nowhere()
	}
	return file()
}

// Log stands in for package log.
func Log() *log.Logger { return log.New(Stream(), "", log.LstdFlags) }

// Slog stands in for package slog.
func Slog() *slog.Logger { return slog.New(slog.NewTextHandler(Stream(), nil)) }

// Print stands in for fmt.Print and print.
func Print(args ...any) (int, error) {
	if !admit() {
		return 0, nil
	}
	return fmt.Fprint(file(), args...)
}

// Println stands in for fmt.Println and println.
func Println(args ...any) (int, error) {
	if !admit() {
		return 0, nil
	}
	return fmt.Fprintln(file(), args...)
}

// Printf stands in for fmt.Printf.
func Printf(format string, args ...any) (int, error) {
	if !admit() {
		return 0, nil
	}
	return fmt.Fprintf(file(), format, args...)
}
