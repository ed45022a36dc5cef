package wasmsim

import (
	"math/rand/v2"
	"time"
)

// Faults at random times rarely strike inside an operation, which takes a few milliseconds. This file draws
// plans that aim there.

// aimsAtOperations reports whether j has the faults of drawOperationFaults. Every fourth seed has, if it can.
func (j Job) aimsAtOperations(nodes int) bool { return j.Seed%4 == 2 && nodes > 1 }

// drawOperationFaults draws the faults for one kind of operation. The seeds take the kinds in turn.
func (j Job) drawOperationFaults(rng *rand.Rand) []fault {
	kinds := []func(*rand.Rand) []fault{drawSnapshotFaults}
	if !j.DiskOnly {
		kinds = append(kinds, j.drawLeaderFaults)
	}
	if !j.DiskOnly && j.Stage >= firstElectionStage {
		kinds = append(kinds, drawElectionFaults)
	}
	return kinds[j.Seed/4%uint64(len(kinds))](rng)
}

// drawPowerCuts lets the power fail in some of the first operations of a kind.
func drawPowerCuts(rng *rand.Rand, on trigger, operations int, probability float64) (all []fault) {
	for nth := 1; nth <= operations; nth++ {
		if rng.Float64() < probability {
			all = append(all, fault{kind: powerFailsInOperation, trigger: on, nthTrigger: nth, at: atOnce})
		}
	}
	return all
}

// drawElectionFaults lets terms have several candidates, and the power fail while nodes leave those terms.
func drawElectionFaults(rng *rand.Rand) []fault {
	all := drawPowerCuts(rng, onVoting, 16, 0.7)
	for nth := 1; nth <= 9; nth += 2 {
		all = append(all, fault{kind: splitVote, trigger: onCandidate, nthTrigger: nth, at: atOnce})
	}
	for nth := 1; nth <= 3; nth++ {
		all = append(all, fault{kind: isolate, trigger: onElection, nthTrigger: nth, at: randomBetween(rng, 200*time.Millisecond, 600*time.Millisecond)})
	}
	return all
}

// drawSnapshotFaults lets nodes fall behind, and the power fail while they install a snapshot, compact their
// logs or truncate them.
func drawSnapshotFaults(rng *rand.Rand) []fault {
	all := append(drawPowerCuts(rng, onInstalling, 8, 0.8), drawPowerCuts(rng, onRewriting, 60, 0.05)...)
	for at := time.Second; at < faultPhaseDuration; at += randomBetween(rng, time.Second, 3*time.Second) {
		all = append(all, fault{kind: kill, at: at})
	}
	return all
}

// drawLeaderFaults strikes each leader while it takes writes: its syncs stall, or it is deposed between two
// locks. Followers' syncs stall too.
func (j Job) drawLeaderFaults(rng *rand.Rand) (all []fault) {
	elects := j.Stage >= firstElectionStage
	for nth := 1; nth <= 8; nth++ {
		if elects {
			kind := []faultKind{deposeBetweenLocks, stallSyncs}[nth%2]
			all = append(all, fault{kind: kind, trigger: onElection, nthTrigger: nth, at: randomBetween(rng, 200*time.Millisecond, 500*time.Millisecond)})
		}
		if !elects || nth%4 == 0 {
			all = append(all, fault{kind: stallSyncs, at: randomBetween(rng, 0, faultPhaseDuration)})
		}
	}
	return all
}
