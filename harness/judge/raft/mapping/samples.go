package mapping

import (
	"bytes"
	"slices"
	"sync"
)

// Exchange is a request from one node to another, and its reply, as the store wrote them.
type Exchange struct {
	From           int // the sender's ID, from 1
	Path           string
	Request, Reply []byte // Reply is nil if there was none
}

// Samples collects what a cluster sends. It is safe for concurrent use, and its zero value is empty.
type Samples struct {
	mu     sync.Mutex
	byPath map[string][]Exchange
}

// The limits on what Samples keeps. The first messages are the ones that show an empty log.
const (
	maxPaths      = 16
	maxPerSender  = 100 // for each path
	maxSampleSize = 1 << 20
)

// Add keeps e, unless it has the same exchange or enough like it.
func (s *Samples) Add(e Exchange) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := s.byPath[e.Path]
	if kept == nil && len(s.byPath) == maxPaths || len(e.Request)+len(e.Reply) > maxSampleSize {
		return
	}
	fromSender := slices.DeleteFunc(slices.Clone(kept), func(k Exchange) bool { return k.From != e.From })
	isSame := func(k Exchange) bool { return bytes.Equal(k.Request, e.Request) && bytes.Equal(k.Reply, e.Reply) }
	if len(fromSender) == maxPerSender || slices.ContainsFunc(fromSender, isSame) {
		return
	}
	if s.byPath == nil {
		s.byPath = map[string][]Exchange{}
	}
	s.byPath[e.Path] = append(kept, e)
}
