package memdisk

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"syscall"
)

// Kind is what an operation does.
type Kind string

// The kinds of operation. Closing a file, asking for its size and taking the lock are not
// operations: nothing can go wrong with them here.
const (
	Create   Kind = "create"
	Open     Kind = "open"
	Rename   Kind = "rename"
	Remove   Kind = "remove"
	List     Kind = "list"
	SyncDir  Kind = "sync-dir"
	Read     Kind = "read"
	Append   Kind = "append"
	Truncate Kind = "truncate"
	Rewrite  Kind = "rewrite"
	Sync     Kind = "sync"
)

// Op is one operation on a disk.
type Op struct {
	N     int
	Kind  Kind
	Name  string
	To    string    // the new name, for a rename
	Off   int64     // where a read, an append or a rewrite begins; the new size for a truncate
	Size  int       // how many bytes are read, appended or rewritten
	Fault FaultKind // the fault that hit it, if any
}

// Changes reports whether an operation of this kind changes the disk, or what a power failure may
// leave of it.
func (k Kind) Changes() bool { return k != Open && k != List && k != Read }

// Publishes reports whether the operation helps to put a new file in place: it changes a name,
// makes names safe, or writes a file's first bytes.
func (op Op) Publishes() bool {
	return op.Kind == Rename || op.Kind == Remove || op.Kind == SyncDir || op.Kind == Append && op.Off == 0
}

// String returns the operation's number and its Words.
func (op Op) String() string { return fmt.Sprintf("%d %s", op.N, op.Words()) }

// Words describes the operation.
func (op Op) Words() string {
	text := fmt.Sprintf("%s %s", op.Kind, op.Name)
	switch op.Kind {
	case Rename:
		text += " to " + op.To
	case Append:
		text = fmt.Sprintf("append %d bytes to %s", op.Size, op.Name)
	case Read:
		text = fmt.Sprintf("read %d bytes of %s", op.Size, op.Name)
	case Rewrite:
		text = fmt.Sprintf("write the last %d bytes of %s again", op.Size, op.Name)
	case Truncate:
		text = fmt.Sprintf("truncate %s to %d bytes", op.Name, op.Off)
	case List:
		text = "list the directory"
	case SyncDir:
		text = "sync the directory"
	}
	if op.Fault != "" {
		text += ": " + words[op.Fault]
	}
	return text
}

// FaultKind is a way in which an operation goes wrong.
type FaultKind string

// The kinds of fault. The last breaks the contract of a disk.
const (
	// EIO: the operation fails and has no effect, except that an append may have written some
	// bytes. A sync can be retried.
	EIO FaultKind = "eio"
	// NoSpace: the disk is full. An append writes some of its bytes.
	NoSpace FaultKind = "no-space"
	// Short: an append writes some of its bytes and says so.
	Short FaultKind = "short-write"
	// FailedSync: a sync fails, and the operating system gives up on the data it could not write.
	// Reads still return that data, and later syncs succeed without writing it. The next power
	// failure decides how much of it is left.
	FailedSync FaultKind = "failed-sync"
	// Lie: a sync does nothing and says that all is well.
	Lie FaultKind = "lying-sync"
)

var words = map[FaultKind]string{
	EIO:        "input/output error",
	NoSpace:    "no space left on the disk",
	Short:      "short write",
	FailedSync: "fails, and the unwritten data is dropped",
	Lie:        "reports success, but does nothing",
}

// Suits reports whether the fault can happen to an operation of kind op.
func (k FaultKind) Suits(op Kind) bool {
	switch k {
	case NoSpace:
		return op == Append || op == Create
	case Short:
		return op == Append
	case FailedSync, Lie:
		return op == Sync || op == SyncDir
	}
	return true
}

// Fault makes operation number At go wrong, if the fault suits its kind.
type Fault struct {
	At    int       `json:"at"`
	Times int       `json:"times,omitempty"` // how many operations in a row it hits; 0 means 1
	Kind  FaultKind `json:"kind"`
	Keep  int       `json:"keep,omitempty"` // how many bytes a failed append writes anyway
}

func (f Fault) hits(op Op) bool {
	return op.N >= f.At && op.N < f.At+max(f.Times, 1) && f.Kind.Suits(op.Kind)
}

// err returns the error that the program gets, or nil if the disk lies.
func (f Fault) err(op Op) error {
	errs := map[FaultKind]error{EIO: syscall.EIO, FailedSync: syscall.EIO, NoSpace: syscall.ENOSPC, Short: io.ErrShortWrite}
	if f.Kind == Lie {
		return nil
	}
	call := cmp.Or(map[Kind]string{Create: "open", Append: "write", SyncDir: "sync"}[op.Kind], string(op.Kind))
	return &fs.PathError{Op: call, Path: cmp.Or(op.Name, "the directory"), Err: errs[f.Kind]}
}
