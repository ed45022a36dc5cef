package sim

import (
	"slices"
	"sort"
	"time"
)

// agenda is what is still to happen, the next at the end: of what happens at the same
// moment, what was written down first. Most that is added happens soon.
type agenda []event

type event struct {
	at time.Duration
	do func()
}

// add writes down that something will happen.
func (a *agenda) add(at time.Duration, do func()) {
	i := sort.Search(len(*a), func(i int) bool { return (*a)[i].at <= at })
	*a = slices.Insert(*a, i, event{at, do})
}

// next takes out what happens next.
func (a *agenda) next() event {
	e := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return e
}
