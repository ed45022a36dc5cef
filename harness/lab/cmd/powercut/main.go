// Powercut shows what a torn write does to the acknowledged write before it.
//
// It tells one short run of step 04 on a simulated disk, for a class to read aloud. It uses the
// journal as it is in the working tree, so the ending depends on the answer to exercise 4.2.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/durable"
	"zeyrho/steps/04-journal/journal"
	"zeyrho/steps/04-journal/machine"
)

const usage = `usage: make powercut
Shows what your journal makes of an acknowledged write and a torn one. It takes no arguments.`

func main() {
	if len(os.Args) > 1 {
		fmt.Fprintln(os.Stderr, usage)
		os.Exit(2)
	}
	left, err := crash(os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "powercut: the store failed before the power did:", err)
		os.Exit(1)
	}
	restart(os.Stdout, left)
}

// crash narrates two writes and returns the disk as the power failure during the second leaves it.
func crash(w io.Writer) (*memdisk.Disk, error) {
	d := memdisk.New()
	store, err := durable.OpenEngine(d, durable.Config{})
	if err != nil {
		return nil, err
	}
	defer store.Close()

	d.Before = func(op memdisk.Op) {
		switch op.Kind {
		case memdisk.Append:
			fmt.Fprintf(w, "    the store appends a frame of %d bytes\n", op.Size)
		case memdisk.Sync:
			fmt.Fprintln(w, "    the store syncs")
		}
	}
	fmt.Fprintln(w, "Alice: put seats 40")
	if err := put(store, "40"); err != nil {
		return nil, err
	}
	fmt.Fprintln(w, "    the store says ok")

	// This write runs to its end unobserved. The restart gets the disk with half of its frame.
	var frame memdisk.Op
	d.Before = func(op memdisk.Op) {
		if op.Kind == memdisk.Append {
			frame = op
		}
	}
	fmt.Fprintln(w, "Bob: put seats 39")
	if err := put(store, "39"); err != nil {
		return nil, err
	}
	left := d.Clone()
	left.CutTo(frame.Name, frame.Off+int64(frame.Size/2))
	fmt.Fprintf(w, "    the store appends a frame of %d bytes\n", frame.Size)
	fmt.Fprintf(w, "The power fails. %d of those bytes are on the disk.\n", frame.Size/2)
	return left, nil
}

func put(store *durable.Engine, seats string) error {
	_, err := store.Commit([]machine.Request{{Command: kv.Put("seats", []byte(seats))}})
	return err
}

// restart tells what a store makes of d.
func restart(w io.Writer, d *memdisk.Disk) {
	fmt.Fprintln(w, "The store starts again.")
	store, err := durable.OpenEngine(d, durable.Config{})
	if errors.Is(err, journal.ErrDamaged) {
		err = journal.ErrDamaged // without the advice for operators, which gives the exercise away
	}
	if err != nil {
		fmt.Fprintln(w, "    it does not open:", err)
		return
	}
	defer store.Close()
	fmt.Fprintln(w, "Alice: get seats")
	fmt.Fprintf(w, "    the store says %q\n", store.Get("seats").Value)
}
