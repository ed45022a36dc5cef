package mapped_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/codec"
	"zeyrho/steps/02-concurrency/mapped"
)

// memory is a fake Memory that calls the hook stored after every write to it, so that a test can kill
// the writer there or run another process.
type memory struct {
	bytes     []byte
	published uint64
	grain     int // how many bytes one plain store writes
	stored    func()
}

func newMemory(size, grain int) *memory {
	return &memory{bytes: make([]byte, size), grain: grain, stored: func() {}}
}

func (m *memory) Size() uint64             { return uint64(len(m.bytes)) }
func (m *memory) Published() uint64        { return m.published }
func (m *memory) Read(at uint64, b []byte) { copy(b, m.bytes[at:]) }

func (m *memory) Publish(length uint64) {
	m.published = length
	m.stored()
}

func (m *memory) Write(at uint64, b []byte) {
	for len(b) > 0 {
		n := min(m.grain, len(b))
		copy(m.bytes[at:], b[:n])
		m.stored()
		at, b = at+uint64(n), b[n:]
	}
}

// replay reads a log from the beginning, as a new process does.
func replay(t *testing.T, m mapped.Memory) []kv.Entry {
	t.Helper()
	entries, err := drain(mapped.NewReader(m))
	if err != nil {
		t.Fatalf("the published length must cover whole frames and nothing else: a new reader got error %v", err)
	}
	return entries
}

func drain(r *mapped.Reader) (entries []kv.Entry, err error) {
	for {
		e, ok, err := r.Next()
		if err != nil || !ok {
			return entries, err
		}
		entries = append(entries, e)
	}
}

func entry(v kv.Version, c kv.Command) kv.Entry { return kv.Entry{Version: v, Command: c} }

func appendCommand(t *testing.T, m mapped.Memory, c kv.Command) {
	t.Helper()
	if err := mapped.Append(m, codec.Append(nil, c)); err != nil {
		t.Fatalf("Append of a command that fits: got error %v, want none", err)
	}
}

type death struct{}

// dieAfter runs Append as a process that is killed after the given number of stores. It
// reports whether the process died.
func dieAfter(m *memory, stores int, c kv.Command) (died bool) {
	m.stored = func() {
		if stores--; stores == 0 {
			panic(death{})
		}
	}
	defer func() {
		m.stored = func() {}
		r := recover()
		died = r == death{}
		if r != nil && !died {
			panic(r)
		}
	}()
	if err := mapped.Append(m, codec.Append(nil, c)); err != nil {
		panic(err)
	}
	return false
}

// This tests the package's main guarantee. A writer may die after any single write to memory. The
// others then see the log either with its command or without it, and the next writer can carry on.
func TestAWriterMayDieAfterAnyStore(t *testing.T) {
	before := []kv.Entry{entry(1, kv.Put("a", []byte("one"))), entry(2, kv.Delete("b"))}
	fatal := kv.Put("a", []byte("a value of some length")).IfVersion(1)
	for _, grain := range []int{1, 8} {
		for _, next := range []kv.Command{kv.Put("c", []byte("short")), kv.Put("c", make([]byte, 100))} {
			t.Run(fmt.Sprintf("stores of %d bytes, then %d", grain, len(next.Value)), func(t *testing.T) {
				deaths := 0
				for died := true; died; {
					deaths++
					m := newMemory(1024, grain)
					for _, e := range before {
						appendCommand(t, m, e.Command)
					}
					length := m.published
					died = dieAfter(m, deaths, fatal)

					want := before
					if m.published != length {
						want = append(want[:2:2], entry(3, fatal))
					}
					if got := replay(t, m); !reflect.DeepEqual(got, want) {
						t.Fatalf("after %d stores, the log holds\n%+v, want\n%+v", deaths, got, want)
					}

					appendCommand(t, m, next)
					want = append(want[:len(want):len(want)], entry(kv.Version(len(want)+1), next))
					if got := replay(t, m); !reflect.DeepEqual(got, want) {
						t.Fatalf("after %d stores and another writer, the log holds\n%+v, want\n%+v", deaths, got, want)
					}
				}
				if deaths <= 8 {
					t.Errorf("the writer was tried %d times, want more than 8, to show that there were stores to die after", deaths)
				}
			})
		}
	}
}

func TestAReaderSeesWholeCommandsOnlyAfterAnyStore(t *testing.T) {
	m := newMemory(4096, 1)
	reader := mapped.NewReader(m)
	var seen []kv.Entry
	looks := 0
	m.stored = func() {
		entries, err := drain(reader)
		if err != nil {
			t.Fatalf("a reader looked during Append, and found a published frame that was not whole: %v", err)
		}
		seen = append(seen, entries...)
		looks++
	}
	var want []kv.Entry
	for v := range kv.Version(20) {
		c := kv.Put("k", bytes.Repeat([]byte{byte(v)}, int(v)))
		appendCommand(t, m, c)
		want = append(want, entry(v+1, c))
		if !reflect.DeepEqual(seen, want) {
			t.Fatalf("what is published is seen at once, but after Append the reader has seen\n%+v, want\n%+v", seen, want)
		}
	}
	if looks <= 500 {
		t.Errorf("the reader looked after %d stores, want more than 500", looks)
	}
}

func TestWhatIsNotPublishedDoesNotCount(t *testing.T) {
	m := newMemory(512, 8)
	for i := range m.bytes {
		m.bytes[i] = byte(rand.Uint32())
	}
	if got := replay(t, m); len(got) != 0 {
		t.Errorf("nothing is published, but the log holds %+v", got)
	}
	appendCommand(t, m, kv.Put("a", []byte("1")))
	if got, want := replay(t, m), []kv.Entry{entry(1, kv.Put("a", []byte("1")))}; !reflect.DeepEqual(got, want) {
		t.Errorf("after one Append, the log holds\n%+v, want\n%+v", got, want)
	}
}

func TestAFullLogStaysAsItIs(t *testing.T) {
	m := newMemory(100, 8)
	appendCommand(t, m, kv.Put("a", []byte("1")))
	appendCommand(t, m, kv.Put("a", []byte("2")))
	want, remains := replay(t, m), bytes.Clone(m.bytes)

	if err := mapped.Append(m, codec.Append(nil, kv.Put("a", []byte("a longer one")))); !errors.Is(err, mapped.ErrFull) {
		t.Errorf("the payload would fit, but its frame does not: got error %v, want ErrFull", err)
	}

	if got := replay(t, m); !reflect.DeepEqual(got, want) {
		t.Errorf("after a refused Append, the log holds\n%+v, want\n%+v", got, want)
	}
	if !bytes.Equal(m.bytes, remains) {
		t.Errorf("a refused Append must write nothing:\ngot  %x\nwant %x", m.bytes, remains)
	}
}

func TestALogCanBeFilledToItsLastByte(t *testing.T) {
	payload := codec.Append(nil, kv.Put("a", make([]byte, 4))) // 24 bytes, plus a header of 8
	m := newMemory(3*32, 8)
	for range 3 {
		if err := mapped.Append(m, payload); err != nil {
			t.Fatalf("a frame that ends at the last byte still fits, but Append refuses 32 bytes at byte %d of %d: %v", m.published, m.Size(), err)
		}
	}
	if err := mapped.Append(m, payload); !errors.Is(err, mapped.ErrFull) {
		t.Errorf("Append to a log that is full to its last byte: got error %v, want ErrFull", err)
	}
	if got := len(replay(t, m)); got != 3 {
		t.Errorf("the full log holds %d entries, want 3", got)
	}
}

// The reader notices a change to any byte of a published frame, except for the padding.
func TestADamagedFrameIsRefused(t *testing.T) {
	m := newMemory(512, 8)
	appendCommand(t, m, kv.Put("a", []byte("1")))
	first := m.published
	payload := codec.Append(nil, kv.Put("b", []byte("some value")))
	if err := mapped.Append(m, payload); err != nil {
		t.Fatalf("Append of a second command: got error %v, want none", err)
	}
	for i := range 8 + len(payload) {
		for bit := range 8 {
			at := int(first) + i
			m.bytes[at] ^= 1 << bit
			entries, err := drain(mapped.NewReader(m))
			if !errors.Is(err, mapped.ErrDamaged) {
				t.Fatalf("reading a frame with bit %d of byte %d flipped: got error %v, want ErrDamaged", bit, i, err)
			}
			if len(entries) != 1 {
				t.Fatalf("with bit %d of byte %d flipped, the reader returns %d entries, want 1: the earlier entry can still be read", bit, i, len(entries))
			}
			m.bytes[at] ^= 1 << bit
		}
	}
	if got := len(replay(t, m)); got != 2 {
		t.Errorf("the repaired log holds %d entries, want 2", got)
	}
}

func TestAnImpossibleLengthIsRefused(t *testing.T) {
	m := newMemory(512, 8)
	appendCommand(t, m, kv.Put("a", []byte("1")))
	reader := mapped.NewReader(m)
	if _, err := drain(reader); err != nil {
		t.Fatalf("reading a log of one entry: %v", err)
	}
	for _, length := range []uint64{0, 4, m.published - 8, m.published + 4, 520, 1 << 63, 1<<64 - 1} {
		good := m.published
		m.published = length
		_, _, err := reader.Next()
		if !errors.Is(err, mapped.ErrDamaged) {
			t.Errorf("Next with a published length of %d: got error %v, want ErrDamaged", length, err)
		}
		if length > m.Size() {
			err = appendWithoutPanic(t, m)
			if !errors.Is(err, mapped.ErrDamaged) {
				t.Errorf("the published length %d lies beyond the file: Append got error %v, want ErrDamaged", length, err)
			}
		}
		m.published = good
	}
	_, ok, err := reader.Next()
	if err != nil {
		t.Errorf("Next with the right length again: got error %v, want none", err)
	}
	if ok {
		t.Error("Next with the right length again returns an entry, want the end of the log")
	}
}

// appendWithoutPanic appends an empty payload, and ends the test if that panics.
func appendWithoutPanic(t *testing.T, m *memory) error {
	defer func() {
		if r := recover(); r != nil {
			t.Fatalf("Append must check the published length, here %d in a file of %d bytes, but it panics: %v", m.published, m.Size(), r)
		}
	}()
	return mapped.Append(m, nil)
}

func FuzzAReaderBelievesNothing(f *testing.F) {
	m := newMemory(64, 8)
	_ = mapped.Append(m, codec.Append(nil, kv.Put("a", []byte("1"))))
	f.Add(m.bytes, m.published)
	f.Add(make([]byte, 64), uint64(64))
	f.Fuzz(func(t *testing.T, b []byte, published uint64) {
		m := newMemory(0, 8)
		m.bytes, m.published = b, published
		entries, err := drain(mapped.NewReader(m))
		if err != nil && !errors.Is(err, mapped.ErrDamaged) {
			t.Fatalf("reading the log: got error %v, want ErrDamaged or none", err)
		}
		for i, e := range entries {
			if e.Version != kv.Version(i+1) {
				t.Fatalf("an entry has version %d, want %d", e.Version, i+1)
			}
			if err := e.Command.Check(); err != nil {
				t.Fatalf("the reader returns %+v, which Check refuses: %v", e, err)
			}
		}
	})
}

// A log in a plain slice of bytes: what the file holds, byte by byte.
func ExampleAppend() {
	m := newMemory(64, 8)
	_ = mapped.Append(m, codec.Append(nil, kv.Put("a", []byte("hi"))))
	fmt.Println("published:", m.published)
	for at := uint64(0); at < m.published; at += 8 {
		fmt.Printf("%2d  % x\n", at, m.bytes[at:at+8])
	}
	// Output:
	// published: 32
	//  0  16 00 00 00 8e 0c 84 a3
	//  8  01 01 00 00 00 00 00 00
	// 16  00 00 00 01 00 00 00 02
	// 24  00 00 00 61 68 69 00 00
}
