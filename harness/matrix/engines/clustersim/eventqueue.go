package clustersim

import (
	"slices"
	"sort"
	"time"
)

// eventQueue holds the events still to come, with the next one last, since most new events are due
// soon. Events that are due at the same moment happen in the order they were added.
type eventQueue []event

type event struct {
	at time.Duration
	do func()

	host *host // if not nil, the event is meant for one of its processes
	life int   // the number of that process
}

func (a *eventQueue) add(e event) {
	i := sort.Search(len(*a), func(i int) bool { return (*a)[i].at <= e.at })
	*a = slices.Insert(*a, i, e)
}

// next removes and returns the next event.
func (a *eventQueue) next() event {
	e := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return e
}
