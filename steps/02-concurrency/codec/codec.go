// Package codec encodes commands as bytes, and decodes them.
//
// Processes cannot share Go values, so a command in a shared log needs an encoding. All numbers
// are little-endian.
//
//	offset  bytes  what
//	0       1      format of this encoding: 1
//	1       1      op: 1 put, 2 delete
//	2       1      condition: 0 none, 1 the key must be at the version that follows
//	3       8      that version (0 means absent); 0 if there is no condition
//	11      4      length of the key, K
//	15      4      length of the value, V; 0 for a delete
//	19      K      the key, UTF-8
//	19+K    V      the value
//
// A command has exactly one encoding: if Decode accepts some bytes, Append reproduces them
// exactly. There is no overall length and no checksum. Those are left to the code that
// stores the bytes and might lose some of them.
//
// Real systems use a schema language here (protocol buffers, for one), which lets old
// programs read what newer ones wrote. All we have is the first byte: a reader refuses a
// format that it does not know.
package codec

import (
	"encoding/binary"
	"errors"
	"fmt"

	"zeyrho/steps/01-map/kv"
)

const (
	format = 1
	header = 19 // bytes before the key
)

// MaxSize is the maximum size of a well-formed command, in bytes.
const MaxSize = header + kv.MaxKey + kv.MaxValue

// ErrMalformed is wrapped by every error from Decode: the bytes are not a command.
var ErrMalformed = errors.New("not a command")

// Append appends the binary form of c to b and returns the extended slice. The command must
// pass c.Check; otherwise Decode will refuse the result. Fields that the command does not use, such
// as a delete's value, are left out.
func Append(b []byte, c kv.Command) []byte {
	condition, version := byte(0), kv.Version(0)
	if c.If.Checked {
		condition, version = 1, c.If.Version
	}
	if c.Op == kv.OpDelete {
		c.Value = nil
	}
	b = append(b, format, byte(c.Op), condition)
	b = binary.LittleEndian.AppendUint64(b, uint64(version))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Key)))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Value)))
	b = append(b, c.Key...)
	return append(b, c.Value...)
}

// Decode returns the command whose binary form is b. The command must fill b, with no bytes
// left over. Decode never panics and allocates no more than len(b) bytes. The command
// shares no memory with b. The value of a put is never nil, even when empty.
func Decode(b []byte) (kv.Command, error) {
	if len(b) < header {
		return kv.Command{}, malformed("too short: %d bytes", len(b))
	}
	if b[0] != format {
		return kv.Command{}, malformed("format %d, but this program reads format %d", b[0], format)
	}
	key, value, err := split(b)
	if err != nil {
		return kv.Command{}, err
	}
	c := kv.Command{Op: kv.Op(b[1]), Key: string(key)}
	if c.If, err = condition(b[2], binary.LittleEndian.Uint64(b[3:])); err != nil {
		return kv.Command{}, err
	}
	if c.Op != kv.OpDelete {
		c.Value = append([]byte{}, value...)
	} else if len(value) > 0 {
		return kv.Command{}, malformed("op %d with a value", b[1])
	}
	if err := c.Check(); err != nil {
		return kv.Command{}, malformed("%v", err) // not %w: err wraps ErrInvalid, which means a bad request, not corrupt data
	}
	return c, nil
}

// split returns the key and the value of an encoded command. It checks that their lengths add up to the
// length of b. The sum uses 64 bits, so that two corrupt lengths cannot overflow and pass the check.
func split(b []byte) (key, value []byte, err error) {
	k := uint64(binary.LittleEndian.Uint32(b[11:]))
	v := uint64(binary.LittleEndian.Uint32(b[15:]))
	if k+v != uint64(len(b)-header) {
		return nil, nil, malformed("a %d-byte key and a %d-byte value do not match a length of %d bytes", k, v, len(b)-header)
	}
	return b[header : header+k], b[header+k:], nil
}

func condition(checked byte, v uint64) (kv.Condition, error) {
	if checked > 1 || checked == 0 && v != 0 {
		return kv.Condition{}, malformed("condition %d with version %d", checked, v)
	}
	return kv.Condition{Checked: checked == 1, Version: kv.Version(v)}, nil
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrMalformed, fmt.Errorf(format, args...))
}
