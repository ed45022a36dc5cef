package codec_test

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/codec"
)

func commands() []kv.Command {
	return []kv.Command{
		kv.Put("a", []byte("1")),
		kv.Put("empty", []byte{}),
		kv.Put("ключ\x00/..", []byte{0, 0xff, '\n'}).IfAbsent(),
		kv.Put("a", []byte("2")).IfVersion(17),
		kv.Put(strings.Repeat("k", kv.MaxKey), make([]byte, kv.MaxValue)).IfVersion(1<<64 - 1),
		kv.Delete("a"),
		kv.Delete("a").IfVersion(3),
		kv.Delete("a").IfAbsent(),
	}
}

// describe returns c for a failure's message, with only the beginning of its key and value.
func describe(c kv.Command) string {
	value := fmt.Sprintf("%.20q (%d bytes)", c.Value, len(c.Value))
	if c.Value == nil {
		value = "nil"
	}
	return fmt.Sprintf("{Op:%d Key:%.20q (%d bytes) Value:%s If:%+v}", c.Op, c.Key, len(c.Key), value, c.If)
}

func TestACommandSurvivesTheTrip(t *testing.T) {
	for _, c := range commands() {
		b := codec.Append(nil, c)
		got, err := codec.Decode(b)
		if err != nil {
			t.Fatalf("decoding %s: %v", describe(c), err)
		}
		if !reflect.DeepEqual(got, c) {
			t.Errorf("encoded and decoded, got %s, want %s", describe(got), describe(c))
		}
		if len(b) > codec.MaxSize {
			t.Errorf("%s takes %d bytes, want at most MaxSize, %d", describe(c), len(b), codec.MaxSize)
		}
	}
}

// A command with an unused field, such as a delete with a value, passes Check. If Decode refused its
// encoding, a log that holds it would never open again.
func TestAFieldThatACommandDoesNotUseIsLeftOut(t *testing.T) {
	c := kv.Command{Op: kv.OpDelete, Key: "k", Value: []byte("v"), If: kv.Condition{Version: 7}}
	if err := c.Check(); err != nil {
		t.Fatalf("Check refuses %s: %v", describe(c), err)
	}
	got, err := codec.Decode(codec.Append(nil, c))
	if err != nil {
		t.Fatalf("encoding and decoding %s: %v", describe(c), err)
	}
	if want := kv.Delete("k"); !reflect.DeepEqual(got, want) {
		t.Errorf("encoded and decoded, got %s, want %s", describe(got), describe(want))
	}
}

func TestAppendKeepsWhatIsThere(t *testing.T) {
	b := codec.Append([]byte("before"), kv.Delete("a"))
	if got := string(b[:6]); got != "before" {
		t.Errorf("after Append, the slice begins with %q, want %q", got, "before")
	}
	c, err := codec.Decode(b[6:])
	if err != nil {
		t.Fatalf("decoding the appended bytes: %v", err)
	}
	if want := kv.Delete("a"); !reflect.DeepEqual(c, want) {
		t.Errorf("the appended bytes decode to %s, want %s", describe(c), describe(want))
	}
}

func TestADecodedCommandSharesNoMemory(t *testing.T) {
	b := codec.Append(nil, kv.Put("a", []byte("value")))
	c, err := codec.Decode(b)
	if err != nil {
		t.Fatalf("decoding a put: %v", err)
	}
	clear(b)
	if want := kv.Put("a", []byte("value")); !reflect.DeepEqual(c, want) {
		t.Errorf("after its bytes were cleared, the decoded command is %s, want %s", describe(c), describe(want))
	}
}

func TestEveryCutAndEveryExtraByteIsRefused(t *testing.T) {
	b := codec.Append(nil, kv.Put("key", []byte("value")).IfVersion(7))
	for n := range b {
		if _, err := codec.Decode(b[:n]); !errors.Is(err, codec.ErrMalformed) {
			t.Errorf("decoding %d bytes of %d: got error %v, want ErrMalformed", n, len(b), err)
		}
	}
	if _, err := codec.Decode(append(b, 0)); !errors.Is(err, codec.ErrMalformed) {
		t.Errorf("decoding a command and one more byte: got error %v, want ErrMalformed", err)
	}
}

func TestNonsenseIsRefused(t *testing.T) {
	good := codec.Append(nil, kv.Delete("k"))
	for _, bad := range []struct {
		what  string
		at    int
		value byte
	}{
		{"format 0", 0, 0},
		{"a later format", 0, 2},
		{"op 0", 1, 0},
		{"op 3", 1, 3},
		{"condition 2", 2, 2},
		{"a version without a condition", 3, 1},
		{"no key", 11, 0},
		{"a key longer than the input", 14, 0xff},
		{"a value longer than the input", 18, 0xff},
		{"a key that is not UTF-8", 19, 0xff},
	} {
		b := bytes.Clone(good)
		b[bad.at] = bad.value
		if _, err := codec.Decode(b); !errors.Is(err, codec.ErrMalformed) {
			t.Errorf("decoding %s: got error %v, want ErrMalformed", bad.what, err)
		}
	}
	withValue := codec.Append(nil, kv.Put("k", []byte("v")))
	withValue[1] = byte(kv.OpDelete)
	if _, err := codec.Decode(withValue); !errors.Is(err, codec.ErrMalformed) {
		t.Errorf("decoding a delete with a value: got error %v, want ErrMalformed", err)
	}
	if _, err := codec.Decode(codec.Append(nil, kv.Put("k", make([]byte, kv.MaxValue+1)))); !errors.Is(err, codec.ErrMalformed) {
		t.Errorf("decoding a value beyond the limit: got error %v, want ErrMalformed", err)
	}
}

func FuzzDecodeTakesOnlyWhatAppendWrites(f *testing.F) {
	for _, c := range commands() {
		if len(c.Value) < 100 {
			f.Add(codec.Append(nil, c))
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := codec.Decode(b)
		if err != nil {
			if !errors.Is(err, codec.ErrMalformed) {
				t.Fatalf("decoding %x: got error %v, want ErrMalformed or none", b, err)
			}
			return
		}
		if err := c.Check(); err != nil {
			t.Fatalf("%x decodes to %s, which Check refuses: %v", b, describe(c), err)
		}
		if got := codec.Append(nil, c); !bytes.Equal(got, b) {
			t.Fatalf("decoded and encoded again, got %x, want %x", got, b)
		}
	})
}

func FuzzEveryCommandSurvivesTheTrip(f *testing.F) {
	f.Add(true, "key", []byte("value"), true, uint64(3))
	f.Add(false, "key", []byte(nil), false, uint64(0))
	f.Fuzz(func(t *testing.T, put bool, key string, value []byte, checked bool, version uint64) {
		c := kv.Delete(key)
		if put {
			c = kv.Put(key, append([]byte{}, value...))
		}
		if checked {
			c = c.IfVersion(kv.Version(version))
		}
		got, err := codec.Decode(codec.Append(nil, c))
		if c.Check() != nil {
			if !errors.Is(err, codec.ErrMalformed) {
				t.Fatalf("decoding %s, which Check refuses: got error %v, want ErrMalformed", describe(c), err)
			}
			return
		}
		if err != nil {
			t.Fatalf("decoding %s: %v", describe(c), err)
		}
		if !reflect.DeepEqual(got, c) {
			t.Fatalf("encoded and decoded, got %s, want %s", describe(got), describe(c))
		}
	})
}

func ExampleAppend() {
	fmt.Printf("% x\n", codec.Append(nil, kv.Put("a", []byte("hi")).IfVersion(9)))
	// Output: 01 01 01 09 00 00 00 00 00 00 00 01 00 00 00 02 00 00 00 61 68 69
}
