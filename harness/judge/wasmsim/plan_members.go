package wasmsim

import (
	"math/rand/v2"
	"time"

	"zeyrho/harness/judge/course"
	"zeyrho/harness/rig/topology"
)

// This file draws what the part members adds to a plan. Even seeds have the faults of stage 08, and requests
// in between. Odd seeds have few of those faults, and manoeuvres instead.

// manoeuvre is a series of requests and faults that the operator times by what it sees. It counts as one fault.
type manoeuvre struct {
	number int
	at     time.Duration // it begins no sooner
	run    func(*operator)
}

func (j Job) hasOperator() bool { return j.Part == course.Members }

func (j Job) hasManoeuvres() bool { return j.hasOperator() && j.Seed%2 == 1 }

// drawGroup draws the number of machines and the first list of members. At least one machine is spare.
func (j Job) drawGroup() topology.Group {
	rng := newRNG(j.Seed, "machines")
	members, machines := pick(rng, 2, 2, 3, 3, 3, 4, 4, 5), 4 // each further machine slows a run down
	if j.hasManoeuvres() {
		machines = 5
	}
	g := topology.NewGroup("", max(machines, members+1))
	g.Members = g.Members[:members]
	return g
}

// drawRequests draws the moments at which the operator asks for a change, whatever the state of the cluster.
func (j Job) drawRequests() (all []fault) {
	if !j.hasOperator() || j.hasManoeuvres() {
		return nil
	}
	rng := newRNG(j.Seed, "operator")
	for at := time.Second; at < faultPhaseDuration; at += randomBetween(rng, 100*time.Millisecond, 1200*time.Millisecond) {
		all = append(all, fault{kind: askForChange, at: at})
	}
	for _, on := range []trigger{onElection, onPartition} {
		for nth := 1; nth <= 8; nth++ {
			if rng.IntN(3) > 0 {
				at := randomBetween(rng, 0, pick(rng, time.Millisecond, 60*time.Millisecond, 300*time.Millisecond))
				all = append(all, fault{kind: askForChange, trigger: on, nthTrigger: nth, at: at})
			}
		}
	}
	return all
}

// drawSparseFaults draws so few faults that most manoeuvres run their course.
func drawSparseFaults(rng *rand.Rand, kinds []faultKind) (all []fault) {
	for range rng.IntN(3) {
		all = append(all, fault{kind: pick(rng, kinds...), at: randomBetween(rng, 2*time.Second, faultPhaseDuration)})
	}
	return all
}

// drawManoeuvres draws the operator's manoeuvres. The seeds take the first in turn.
func (j Job) drawManoeuvres() (all []manoeuvre) {
	if !j.hasManoeuvres() {
		return nil
	}
	rng, run := newRNG(j.Seed, "operator"), manoeuvres[j.Seed/2%uint64(len(manoeuvres))]
	for at := time.Second; at < faultPhaseDuration-2*time.Second; at += 2300 * time.Millisecond {
		all = append(all, manoeuvre{at: at, run: run})
		run = pick(rng, manoeuvres...)
	}
	return all
}
