package stages

import (
	"net/http"

	"zeyrho/harness/judge/guide"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cases"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/describe"
)

// Levels returns what the verb try tests without -stage: the levels for one server or, with cluster, for
// three nodes, easiest first.
func Levels(cluster bool) []Level {
	if cluster {
		return []Level{
			{"three nodes are one map", onCluster(helloTest(), baselineTest(), contentionTest())},
			{"and stay one", onCluster(
				leaderDiesTest(), allDieTest(), onTheDisksTest(replaceByElection, false), splitTest(), leaderPausedTest(),
				forgottenVoteTest(), staleLogTest(), lateMessageTest(), figure8Test(),
			)},
		}
	}
	return []Level{
		{"a map", withoutRetries(helloTest(), baselineTest(), contentionWithRaceTest())},
		{"it keeps its word", durabilityTests()},
		{"it does nothing twice", []Test{ifEndpointExists("/sessions", lostReplyTest()), ifEndpointExists("/sessions", lostReplyAndKillTest())}},
		{"several keys at once", []Test{ifEndpointExists("/txn", transactionsTest())}},
		{"it has manners", []Test{clientPausedTest(), rollingRestartTest()}},
	}
}

func clientPausedTest() Test {
	return fromCase(cases.ClientPaused(), guide.Hints{
		ByChecker: map[string]string{
			cause.GapChecker: "One slow client is blocking the others. Give each connection a thread of its own, and don't hold a lock while you read a request.",
		},
	})
}

func rollingRestartTest() Test {
	drain := cases.Drain{
		WriteStatuses: []int{http.StatusNoContent, http.StatusOK, http.StatusCreated}, // most frameworks send the last two by default
		CheckExit:     expectExit,
	}
	return fromCase(cases.RollingRestart(drain), guide.Hints{
		ByChecker: map[string]string{
			cause.LinearizabilityChecker: "Read your files before you listen: the very first client must see everything.",
			"drain":                      "After SIGTERM, accept no new connections, finish the requests in flight, and exit.",
		},
	})
}

// expectExit ignores the exit status: some launchers, and Java, have their own ideas about it.
func expectExit(s *rig.Server) {
	_, err := s.R.AwaitExit(s.Process)
	s.R.ExpectAwaited("drain", err, "your store was asked to stop, and every request has been answered, so it must exit%s", describe.ErrorSuffix(err))
}
