package clustersim

// splitVoteScenarios aims at the rule that a node has one vote per term, and persists it. Random faults
// almost never get there: two candidates must pass the pre-vote for one term, and one's request must reach
// a voter of the other more than an election timeout after that voter has restarted.
var splitVoteScenarios = []Scenario{{
	Name:     "split-vote",
	Question: "Two nodes are candidates in the same term, and voters lose power right after voting: does any node vote twice, and is a leader elected in the end?",
	Judges:   append(standardExcept(), evidence), Needs: []string{atTrigger(Power), secondRequests}, Quick: 3,
	columns:  electing,
	generate: (*generator).splitVote,
}}

// secondRequests counts the requests that a node refuses after it has voted for another candidate in that term.
const secondRequests = "requests for a vote that is taken"

// splitVote kills the leader of three nodes, and delays the election's messages.
func (g *generator) splitVote() {
	g.cluster(3, 0)
	g.Work.Clients, g.Work.Rate = 4, 50
	g.Times = Times{WarmUp: Span(500 * ms), Faults: Span(6 * sec), Settle: Span(3 * sec), Live: Span(2 * sec)}
	g.at(0, Fault{Kind: Kill, Node: leader, For: Span(5 * sec)})

	// The pre-votes are slow, so both survivors have one before either starts the term.
	for nth := 1; nth <= 2; nth++ {
		g.at(0, Fault{Kind: Hold, For: Span(450 * ms), When: Trigger{Event: sends + "RequestVoteReply (PreVote, VoteGranted)", Nth: nth}})
	}

	// Each votes for itself, asks the other two nodes, and loses power. It hears its rival's request only
	// after its restart, and no new pre-vote gets through before then.
	for nth := 1; nth <= 4; nth++ {
		asks := Trigger{Event: sends + "RequestVote", Nth: nth}
		g.at(0, Fault{Kind: Hold, For: Span(g.between(1100*ms, 1400*ms)), When: asks})
		if nth%2 == 0 {
			asks.Delay = Span(10 * ms)
			g.at(0, Fault{Kind: Power, Node: self, For: Span(10 * ms), When: asks})
		}
	}
	for nth := 3; nth <= 8; nth++ {
		g.at(0, Fault{Kind: Drop, When: Trigger{Event: sends + "RequestVoteReply (PreVote, VoteGranted)", Nth: nth}})
	}
}
