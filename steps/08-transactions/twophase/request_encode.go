package twophase

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"

	"zeyrho/steps/08-transactions/mvcc"
)

// In the log, a request is encoded in the style of mvcc.Txn.Record: the action, the ID, the primary, the word
// "numbered" if Request.Numbered is set, and Request.Txn if there is one.
//
//	2pc prepare 2:T7 1:a numbered txn if 3:zoe 7 put 3:zoe 3:110
//	2pc commit 2:T7 0:
var (
	entryPrefix  = []byte("2pc ")
	numberedWord = []byte(" numbered")
	space        = []byte(" ")
)

// Record encodes req for the log. The request must be valid. Every request that Parse returns is valid.
func (req Request) Record() []byte {
	b := fmt.Appendf(nil, "%s%s %d:%s %d:%s", entryPrefix, req.Do, len(req.ID), req.ID, len(req.Primary), req.Primary)
	if req.Numbered {
		b = append(b, numberedWord...)
	}
	if req.Txn != nil {
		b = req.Txn.AppendRecord(append(b, space...))
	}
	return b
}

// Decode is the reverse of Request.Record. The values in the returned Txn share memory with record.
func Decode(record []byte) (Request, error) {
	rest, isRecord := bytes.CutPrefix(record, entryPrefix)
	do, _, _ := bytes.Cut(rest, space)
	id, rest, hasID := cutString(rest[len(do):])
	primary, rest, hasPrimary := cutString(rest)
	rest, numbered := bytes.CutPrefix(rest, numberedWord)

	req := Request{ID: id, Do: Action(do), Primary: primary, Numbered: numbered}
	if bytes.HasPrefix(rest, []byte(" txn")) {
		req.Txn = new(mvcc.Txn)
		if err := mvcc.Decode(rest[len(space):], req.Txn); err != nil {
			return Request{}, err
		}
		rest = nil
	}
	if !isRecord || !hasID || !hasPrimary || len(rest) > 0 || id == "" || !req.hasRightFields() {
		return Request{}, errors.New("unknown two-phase commit request")
	}
	return req, nil
}

// cutString parses a length-prefixed string, such as " 2:T7", from the front of b.
func cutString(b []byte) (s string, rest []byte, ok bool) {
	b, hasSpace := bytes.CutPrefix(b, space)
	digits, rest, hasColon := bytes.Cut(b, []byte(":"))
	n, err := strconv.ParseUint(string(digits), 10, 31)
	if !hasSpace || !hasColon || err != nil || int(n) > len(rest) {
		return "", nil, false
	}
	return string(rest[:n]), rest[n:], true
}
