package components

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/mapped"
	"zeyrho/steps/02-concurrency/store"
)

// fileHeader is the number of bytes before the first frame of a mapped file.
const fileHeader = 4096

// sharedFile is a small mapped file that is open twice.
type sharedFile struct {
	*round
	path       string
	handles    [2]*mapped.Store
	m          *naiveMap
	used, room int // bytes of frames
}

// mappedFile uses a file until it is full. Then somebody does something to it.
func mappedFile(r *round) {
	dir, err := os.MkdirTemp(r.dir, "mapped")
	r.must("making a directory", err)
	defer os.RemoveAll(dir)
	size := mapped.MinSize + pick(r, 0, 8*r.IntN(100), r.IntN(800))
	r.tell("a file of %d bytes is open twice", size)
	f := &sharedFile{round: r, path: filepath.Join(dir, "store.kv"), m: newNaiveMap(), room: size - fileHeader}
	f.handles = [2]*mapped.Store{f.open(size), f.open(2 * size)} // an existing file keeps its size
	defer func() {
		f.handles[0].Close()
		f.handles[1].Close()
	}()
	left, _ := os.ReadDir(dir)
	r.need(len(left) == 1, "creating one store has left %d files", len(left))

	r.badCalls(f.handles[0])
	if r.n%6 == 0 {
		f.waitInVain()
	}
	f.fill()
	[]func(){f.closed, f.removed, f.cutInUse, f.resized, f.flipped, f.flipped}[r.n%6]()
}

func (f *sharedFile) open(size int) *mapped.Store {
	s, err := store.Open(store.Config{File: f.path, Size: int64(size)})
	f.must("opening the file", err)
	return s
}

func (f *sharedFile) any() *mapped.Store { return f.handles[f.IntN(2)] }

// frameSize returns how many bytes c takes in the file; see log.go and codec.go.
func frameSize(c kv.Command) int { return (8 + 19 + len(c.Key) + len(c.Value) + 7) / 8 * 8 }

// fill writes until no frame fits, and aims the last frame at the very end of the file.
func (f *sharedFile) fill() {
	for f.room-f.used > 300 {
		f.append(f.m.command(f.round, someKeys...))
		f.read(f.any(), f.m)
		if f.oneIn(20) {
			f.tell("one handle is closed and opened again")
			f.must("closing the file", f.handles[1].Close())
			f.handles[1] = f.open(0)
		}
	}
	fits := (f.room-f.used)/8*8 - 8 - 19 - len("a")
	f.append(kv.Put("a", make([]byte, fits+1)))
	f.append(kv.Put("a", make([]byte, fits)))
	f.append(kv.Delete("a"))
	for _, s := range f.handles {
		f.scan(s, f.m, kv.Range{})
	}
}

func (f *sharedFile) append(c kv.Command) {
	if free := f.room - f.used; frameSize(c) > free {
		f.refuses(fmt.Sprintf("%s needs %d bytes, and %d are free", words(c), frameSize(c), free), mapped.ErrFull, f.do(c))
	} else {
		f.write(f.any(), f.m, c)
		f.used += frameSize(c)
	}
	used, room, err := f.any().Used()
	f.must("asking how full the file is", err)
	f.need(int(used) == f.used && int(room) == f.room, "the store says that %d of %d bytes are taken, but %d of %d are", used, room, f.used, f.room)
}

// do returns the error of a write that should not have to wait.
func (f *sharedFile) do(c kv.Command) error { return writeSoon(f.handles[0], c) }

// writeSoon must give up within the sleep that stall.ForTests allows. Otherwise the driver is ended
// as hung, before it can tell the moves that led there.
func writeSoon(s *mapped.Store, c kv.Command) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, err := s.Do(ctx, c)
	return err
}

func (f *sharedFile) refuses(when string, want, err error) {
	f.need(errors.Is(err, want) && !errors.Is(err, kv.ErrUnknown), "%s. The error should be “%v”, but is: %v", when, want, err)
}

// waitInVain holds the writers' lock while writers give up. Afterwards the lock must work as before.
func (f *sharedFile) waitInVain() {
	f.tell("another process takes the writers' lock")
	other, err := os.Open(f.path)
	f.must("opening the file", err)
	defer other.Close()
	f.must("taking the writers' lock", syscall.Flock(int(other.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	for range 2 { // the first waits for the file, the second for its turn
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Millisecond)
		_, err = f.handles[0].Do(ctx, kv.Put("a", nil))
		cancel()
		f.refuses("a writer's time ran out while another process had the lock", context.DeadlineExceeded, err)
		f.read(f.handles[0], f.m)
	}
	f.tell("it gives the lock back")
	other.Close()
	c := kv.Put("b", nil)
	for _, s := range []*mapped.Store{f.handles[1], f.handles[1], f.handles[0]} {
		time.Sleep(time.Millisecond) // the writer that has given up gets the lock now, and must pass it on
		f.must("a write after the lock was given back", writeSoon(s, c))
		f.m.do(c)
		f.used += frameSize(c)
	}

	ended, cancel := context.WithCancel(context.Background())
	cancel()
	_, err = f.handles[0].Do(ended, c)
	f.refuses("a writer had given up before it began", context.Canceled, err)
}

func (f *sharedFile) closed() {
	f.must("closing the file", f.handles[0].Close())
	f.must("closing the file a second time", f.handles[0].Close())
	_, err := f.handles[0].Get(context.Background(), "a")
	f.refuses("a closed store is read", mapped.ErrClosed, err)
	f.refuses("a closed store is written to", mapped.ErrClosed, f.do(kv.Delete("a")))
	f.scan(f.handles[1], f.m, kv.Range{})
}

func (f *sharedFile) removed() {
	f.must("removing the file", os.Remove(f.path))
	f.refuses("the file was removed, and then somebody wrote", mapped.ErrRemoved, f.do(kv.Delete("a")))
}

func (f *sharedFile) cutInUse() {
	f.must("cutting the file", os.Truncate(f.path, 0))
	_, err := f.handles[0].Get(context.Background(), "a")
	f.refuses("the file was emptied, and then somebody read", mapped.ErrCutShort, err)
	f.refuses("the file was emptied, and then somebody wrote", mapped.ErrCutShort, f.do(kv.Delete("a")))
}

func (f *sharedFile) resized() {
	size := int64(fileHeader + f.room)
	f.must("making the file longer", os.Truncate(f.path, size+1))
	f.refuses("the file has grown by a byte, and is opened", mapped.ErrDamaged, f.reopen())
	for _, shorter := range []int64{size - 1, 100} {
		f.must("cutting the file", os.Truncate(f.path, shorter))
		f.refuses(fmt.Sprintf("the file has been cut to %d bytes, and is opened", shorter), mapped.ErrCutShort, f.reopen())
	}
}

// flipped changes one bit at a time. The file must be refused, unless the bit was only padding.
func (f *sharedFile) flipped() {
	file, err := os.OpenFile(f.path, os.O_RDWR, 0)
	f.must("opening the file", err)
	defer file.Close()
	flip := func(at int64) {
		b := make([]byte, 1)
		_, err := file.ReadAt(b, at)
		f.must("reading the file", err)
		b[0] ^= 4
		_, err = file.WriteAt(b, at)
		f.must("changing the file", err)
	}
	const published = 1024 // the offset of the published length
	for range 12 {
		at := pick(f.round, f.Int64N(28), published+f.Int64N(8), fileHeader+f.Int64N(8), fileHeader+f.Int64N(int64(f.used)))
		f.tell("a bit of byte %d flips, the file is opened, and the bit flips back", at)
		flip(at)
		err := f.reopen()
		named := errors.Is(err, mapped.ErrDamaged) || errors.Is(err, mapped.ErrForeign) || errors.Is(err, mapped.ErrFormat)
		f.need(named || err == nil && at >= fileHeader+8, "a bit of byte %d has flipped, so the file must be refused as damaged or foreign, but the error is: %v", at, err)
		flip(at)
	}
}

// reopen opens the file once more. If that succeeds, it must hold everything.
func (f *sharedFile) reopen() error {
	s, err := mapped.Open(f.path, 0)
	if err != nil {
		return err
	}
	defer s.Close()
	f.scan(s, f.m, kv.Range{})
	return nil
}
