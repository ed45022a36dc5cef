package twophase

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"zeyrho/steps/08-transactions/mvcc"
)

// In the log, a part is a record in the style of mvcc's: the action, the ID, the primary, whether
// the request was numbered, and the share if there is one.
//
//	2pc prepare 2:T7 1:a numbered txn if 3:zoe 7 put 3:zoe 3:110
//	2pc commit 2:T7 0:
var (
	recordPrefix = []byte("2pc ")
	numberedWord = []byte(" numbered")
	space        = []byte(" ")
)

// Record returns p, as Parse has returned it, in the form that it has in the log.
func (p Part) Record() []byte {
	b := fmt.Appendf(nil, "%s%s %d:%s %d:%s", recordPrefix, p.Do, len(p.ID), p.ID, len(p.Primary), p.Primary)
	if p.Numbered {
		b = append(b, numberedWord...)
	}
	if p.Txn != nil {
		b = p.Txn.AppendRecord(append(b, space...))
	}
	return b
}

// Decode is the reverse of Part.Record. The values of the share refer to record.
func Decode(record []byte) (Part, error) {
	rest, isRecord := bytes.CutPrefix(record, recordPrefix)
	do, _, _ := bytes.Cut(rest, space)
	id, rest, hasID := cutString(rest[len(do):])
	primary, rest, hasPrimary := cutString(rest)
	rest, numbered := bytes.CutPrefix(rest, numberedWord)

	p := Part{ID: id, Do: Do(do), Primary: primary, Numbered: numbered}
	if bytes.HasPrefix(rest, []byte(" txn")) {
		p.Txn = new(mvcc.Txn)
		if err := mvcc.Decode(rest[len(space):], p.Txn); err != nil {
			return Part{}, err
		}
		rest = nil
	}
	if !isRecord || !hasID || !hasPrimary || len(rest) > 0 || id == "" || !p.hasRightFields() {
		return Part{}, errors.New("it is not a request of two-phase commit that this program knows")
	}
	return p, nil
}

// cutString takes a space, a length, a colon and that many bytes from the front of b.
func cutString(b []byte) (s string, rest []byte, ok bool) {
	b, hasSpace := bytes.CutPrefix(b, space)
	digits, rest, hasColon := bytes.Cut(b, []byte(":"))
	n, err := strconv.ParseUint(string(digits), 10, 31)
	if !hasSpace || !hasColon || err != nil || int(n) > len(rest) {
		return "", nil, false
	}
	return string(rest[:n]), rest[n:], true
}
