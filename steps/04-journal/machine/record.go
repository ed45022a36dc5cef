package machine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/02-concurrency/codec"
	"zeyrho/steps/03-server/session"
)

// A record is the content of a log entry. Its first byte gives its kind, and the kind
// determines the rest:
//
//	1  settings         the first entry: the maximum number of sessions (8 bytes),
//	                    then the incarnation, the prefix of all session names
//	2  command          the command; see package codec
//	3  numbered command length of the session's name (a uvarint), the name,
//	                    the number (8 bytes), the command
//	4  open a session   its tag (8 bytes), which is part of its name
//	5  change           like 3, but with a change for a Changer instead of the
//	                    command; the name is empty if the change is not numbered
//
// A session's tag, the random part of its name, is chosen before the record is written, so that the session
// gets the same name in every replay and on every node. It is random because an entry may
// be lost, and a counter would then give out the same name twice.
//
// The settings are in the log because they decide which sessions the session table evicts. A replay of the same
// entries must give the same table, whatever flags the program is restarted with.
const (
	kindSettings = iota + 1
	kindCommand
	kindNumbered
	kindOpen
	kindChange
)

// ErrRecord is wrapped when an entry is intact but is not a valid record.
var ErrRecord = errors.New("unknown record; a later version of this program may have written it")

// AppendRequest encodes r as the content of a log entry, and appends it to b.
func AppendRequest(b []byte, r Request) []byte {
	switch {
	case r.OpenSession:
		return binary.LittleEndian.AppendUint64(append(b, kindOpen), r.Tag)
	case r.Change != nil:
		return append(appendIdentity(append(b, kindChange), r.Identity), r.Change...)
	case r.Identity == session.Identity{}:
		b = append(b, kindCommand)
	default:
		b = appendIdentity(append(b, kindNumbered), r.Identity)
	}
	return codec.Append(b, r.Command)
}

func appendIdentity(b []byte, id session.Identity) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(id.Session))), id.Session...)
	return binary.LittleEndian.AppendUint64(b, id.Number)
}

// ReadRequest decodes a log entry that AppendRequest encoded. The request shares no memory
// with b.
func ReadRequest(b []byte) (r Request, err error) {
	if len(b) == 0 {
		return r, fmt.Errorf("an empty entry: %w", ErrRecord)
	}
	kind, rest := b[0], b[1:]
	switch {
	case kind == kindOpen && len(rest) == 8:
		return Request{OpenSession: true, Tag: binary.LittleEndian.Uint64(rest)}, nil
	case kind == kindNumbered, kind == kindChange:
		if r.Identity, rest, err = readIdentity(rest); err != nil {
			return r, err
		}
		if kind == kindChange {
			r.Change = append([]byte{}, rest...)
			return r, nil
		}
	case kind != kindCommand:
		return r, fmt.Errorf("an entry of kind %d: %w", kind, ErrRecord)
	}
	if r.Command, err = codec.Decode(rest); err != nil {
		return r, fmt.Errorf("%w: %w", ErrRecord, err)
	}
	return r, nil
}

func readIdentity(b []byte) (id session.Identity, rest []byte, err error) {
	length, width := binary.Uvarint(b)
	if b = b[max(width, 0):]; width <= 0 || length > uint64(len(b)) || len(b)-int(length) < 8 {
		return id, nil, fmt.Errorf("the session name extends past the end of the entry: %w", ErrRecord)
	}
	name, rest := b[:length], b[length:]
	return session.Identity{Session: session.ID(name), Number: binary.LittleEndian.Uint64(rest)}, rest[8:], nil
}

// Describe returns a readable form of the log entry at index.
func Describe(index uint64, record []byte) string {
	if index == 1 {
		s, err := ReadSettings(record)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprintf("settings: room for %d sessions, which are named %s-…", s.Sessions, s.Incarnation)
	}
	r, err := ReadRequest(record)
	if err != nil {
		return err.Error()
	}
	return r.String()
}

// String returns a readable form of the request.
func (r Request) String() string {
	if r.OpenSession {
		return "open a session"
	}
	var text string
	switch {
	case r.Change != nil:
		text = fmt.Sprintf("change %.200s", printable(r.Change))
	case r.Command.Op == kv.OpPut:
		text = fmt.Sprintf("put %.40q %.40q", r.Command.Key, r.Command.Value)
	case r.Command.Op == kv.OpDelete:
		text = fmt.Sprintf("delete %.40q", r.Command.Key)
	default:
		text = fmt.Sprintf("op %d %.40q %.40q", r.Command.Op, r.Command.Key, r.Command.Value)
	}
	if c := r.Command.If; c.Checked {
		text += fmt.Sprintf(" if %d", c.Version)
	}
	if r.Identity != (session.Identity{}) {
		text += fmt.Sprintf("  (request %s)", r.Identity)
	}
	return text
}

// printable escapes b as Go would, but leaves its quotation marks alone.
func printable(b []byte) string {
	quoted := strconv.Quote(string(b))
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}
