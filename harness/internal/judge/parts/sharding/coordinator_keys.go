package sharding

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"zeyrho/harness/internal/judge/parts/script"
)

// This file holds an episode's reads and plain writes, which go to the groups.

// askOwner sends q to one group after another, until one serves its key. If none does, the answer is 421.
func (e *episode) askOwner(key int, q script.Request) (a script.Answer) {
	for _, g := range script.BeginningWith(e.owners[firstCharacter(e.keys[key])], e.groups) {
		if a = e.Ask(g, q.About(e.topic)); a.Status != wrongGroup {
			break
		}
		e.Omit(a.Line)
	}
	return a
}

// read gets a key, once, and reports whether it was served.
func (e *episode) read(key int) (a script.Answer, served bool) {
	e.noteAnswers()
	name := e.keys[key]
	a = e.askOwner(key, script.Get(name))
	item := script.Item{Key: name, Value: []byte(a.Body), Version: a.Version}
	switch {
	case e.Over(), a.Status == locked, a.Status == wrongGroup:
		return a, false
	case a.Status == http.StatusNotFound:
		item = script.Item{Key: name}
	case !a.OK():
		e.fail(script.Failure{Saw: fmt.Sprintf("%s answered “get %s” with %s. The answer must be 200, 404, 421 or 423.", a.Line.To, name, a)})
		return a, false
	}

	value, wasCertain := string(item.Value), e.model.isCertain(key)
	if !e.model.noteRead(key, value) {
		e.fail(script.Failure{
			Saw: fmt.Sprintf("%s answered “get %s” with %s. By the earlier answers, it must be %s: a transaction happens in all its groups or in none, and only once.",
				a.Line.To, name, a, describeValues(e.model.valuesOf(key))),
			Hint: e.parts.diagnoseRead(e, a.Line.To),
		})
	}
	if version, seen := e.versions[value]; seen && version != item.Version {
		e.fail(script.Failure{Saw: fmt.Sprintf("%s answered “get %s” with %s, but that value had version %d before. It was written twice.", a.Line.To, name, a, version)})
	}
	if value == string(e.lastSeen[key].Value) && wasCertain {
		e.Omit(a.Line) // it has shown nothing new
	}
	e.versions[value], e.lastSeen[key] = item.Version, item
	return a, true
}

func describeValues(values []string) string {
	var all []string
	for _, value := range values {
		if value == absent {
			all = append(all, "absent")
		} else {
			all = append(all, script.Shown(value))
		}
	}
	return strings.Join(all, " or ")
}

// look reads every key. Nobody sends anything else meanwhile, so the reader alone must get a lock cleared.
func (e *episode) look() {
	for _, key := range e.rng.Perm(keysPerEpisode) {
		if last, served := e.readWithin(key, e.Limit()); !served {
			e.failWaiting("get "+e.keys[key], last)
		}
	}
}

// readWithin reads a key until it is served. The story shows only the first refusal.
func (e *episode) readWithin(key int, limit time.Duration) (last script.Answer, served bool) {
	refusals := 0
	e.poll(limit, func() bool {
		if last, served = e.read(key); !served {
			refusals++
		}
		if !served && refusals > 1 {
			e.Omit(last.Line)
		}
		return served
	})
	return last, served
}

// keepReading reads the keys for some time, or until all have been served.
func (e *episode) keepReading(limit time.Duration) {
	keys, deadline := e.rng.Perm(keysPerEpisode), time.Now().Add(limit)
	for _, key := range keys {
		e.read(key) // so that every group's locks have been met
	}
	for _, key := range keys {
		e.readWithin(key, time.Until(deadline))
	}
}

// expectNoLocks demands that a coordinator which has lived to answer leaves no lock for others to clear.
func (e *episode) expectNoLocks() {
	e.Within(e.Limit(), func() bool { return e.parts.inDoubt(e, groupNames...) == nil })
	if p := e.parts.inDoubt(e, groupNames...); p != nil {
		e.fail(script.Failure{
			Waited: e.Limit(), Saw: fmt.Sprintf("%s has prepared %s, and nobody has brought it the outcome.", p.to, p.shownID()),
			Hint: "The recovery is for a coordinator that has died. One that lives must tell every group that may have prepared.",
		})
	}
	if e.parts.hasOthers.Load() {
		e.Gap("your nodes send requests that are neither parts nor steps, so the judge cannot tell whether a living coordinator tells every group")
	}
	e.look()
}

// overwrite gives a key a new value at its group, or deletes it, as any client may.
func (e *episode) overwrite(key int) script.Answer {
	if e.oneIn(3) {
		return e.write(key, absent)
	}
	return e.write(key, e.newValue())
}

// write is overwrite with a value of the caller's choice.
func (e *episode) write(key int, value string) (a script.Answer) {
	q := script.Put(e.keys[key], value)
	if value == absent {
		q = script.Delete(e.keys[key])
	} else if e.oneIn(4) {
		q = script.Transact(*writing(e.keys[key], value))
	}
	t := &clientTxn{writes: map[int]string{key: value}}
	e.model.add(t)
	e.model.noteSent(t)
	a = e.askOwner(key, q)
	if a.OK() || a.Status == http.StatusNotFound {
		a.Status = http.StatusOK
	}
	e.model.noteAnswer(t, a.Status) // any answer fits, and later reads show whether it was true
	return a
}

// overwriteAll writes every key, and insists.
func (e *episode) overwriteAll() {
	for _, key := range e.rng.Perm(keysPerEpisode) {
		var last script.Answer
		isWritten := e.poll(e.Limit(), func() bool {
			e.Omit(last.Line)
			last = e.overwrite(key)
			return last.OK()
		})
		if !isWritten {
			e.failWaiting("a write of "+e.keys[key], last)
		}
	}
}
