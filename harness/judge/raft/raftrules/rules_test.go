package raftrules

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// mistake is a change to the right node, and what the judge must say about it.
type mistake struct {
	name     string
	observed string // a part of Result.Observed
	change   func(*raft)
}

// mistakesByRule returns the mistakes that each rule must find.
func mistakesByRule() map[string][]mistake {
	all := maps.Clone(replicationMistakes)
	maps.Copy(all, electionMistakes)
	for name, further := range variantMistakes {
		all[name] = slices.Concat(all[name], further)
	}
	return all
}

// neverRed is the line that only reports whether the next ones apply. TestWhatCannotBeAskedIsNotGreen has its other mark.
const neverRed = "the log is compacted"

func unchanged(*raft) {}

// inSuite calls f with a suite whose nodes run in this process, on a virtual clock.
func inSuite(t *testing.T, stage int, change func(*raft), f func(*testing.T, *suite)) {
	synctest.Test(t, func(t *testing.T) {
		const seed = 1
		network, began := newMemoryNetwork(), time.Now()
		j := Judge{
			Stage:   stage,
			Seed:    seed,
			NewNode: func() Node { return newMemoryNode(network, seed, change) },
			Now:     func() int64 { return int64(time.Since(began)) },
		}
		f(t, j.newSuite(t.Context(), network))
		wait(context.Background(), time.Minute) // lets the last timers run out
	})
}

// askOne holds the conversations about one rule and its variants, after those that it builds on.
func askOne(t *testing.T, name string, change func(*raft)) (result Result) {
	i := slices.IndexFunc(rules, func(r rule) bool { return r.name == name })
	require.GreaterOrEqual(t, i, 0, "there is no rule %q", name)
	inSuite(t, 7, change, func(t *testing.T, s *suite) {
		failed, err := s.learnDialect()
		require.NoError(t, err)
		require.Empty(t, failed)
		if mayNeedSnapshot := rules[i].stage == 6 || strings.Contains(name, "snapshot") || name == "an earlier term is refused"; mayNeedSnapshot && !rules[i].takesSnapshot {
			s.askRule(s.ctx, rules[slices.IndexFunc(rules, func(r rule) bool { return r.takesSnapshot })])
		}
		s.endSampling()
		result = s.askRule(s.ctx, rules[i])
		for _, v := range rules[i].variants {
			if result.Verdict == Kept {
				result = s.askRule(s.ctx, rules[i].as(v))
			}
		}
	})
	return result
}

func askAll(t *testing.T, stage int, change func(*raft)) (results []Result, err error) {
	inSuite(t, stage, change, func(_ *testing.T, s *suite) { results, err = s.askAll() })
	return results, err
}

// askSome is a cheaper askAll. It asks for a snapshot, and the rules whose names hold one of parts. It has no lines for random conversations and endings.
func askSome(t *testing.T, j Judge, change func(*raft), parts ...string) (results []Result) {
	asked := slices.DeleteFunc(slices.Clone(rules), func(r rule) bool {
		return !r.takesSnapshot && !slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(r.name, part) })
	})
	inSuite(t, j.Stage, change, func(t *testing.T, s *suite) {
		s.AnyRaft = j.AnyRaft
		_, err := s.learnDialect()
		require.NoError(t, err)
		results = s.askRules(asked, nil)
	})
	return slices.DeleteFunc(results, func(r Result) bool {
		return strings.Contains(r.Name, "random") || strings.Contains(r.Name, "has acknowledged survives")
	})
}

// notKept returns a line for each result that is not green.
func notKept(results []Result) (lines []string) {
	for _, r := range results {
		if r.Verdict != Kept {
			lines = append(lines, string(r.Verdict)+" "+r.Task+" "+r.Name+": "+r.Observed)
		}
	}
	return lines
}

func TestEveryLineIsGreenForTheRightNode(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 7, unchanged)
	require.NoError(t, err)
	assert.Len(t, results, len(rules)+3, "a line for each rule, and one each for a log that is only a snapshot, the random conversations and the endings")
	assert.Empty(t, notKept(results))
}

func TestANodeWithoutElectionsKeepsTheRulesBeforeStage07(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 6, withoutElections)
	require.NoError(t, err)
	assert.Empty(t, notKept(results))
}

func TestALeaderMayCarryOnAfterARestart(t *testing.T) {
	t.Parallel()
	ledTerm := -1
	result := askOne(t, "a new leader's first read sees every committed write", func(n *raft) {
		n.do.lead = func() {
			ledTerm = n.term
			n.lead()
		}
		n.do.start = func() {
			n.start()
			if n.term == ledTerm {
				n.lead()
			}
		}
	})
	assert.Equal(t, Kept, result.Verdict, result.Observed)
}

func TestEveryLineIsRedForItsMistakes(t *testing.T) {
	t.Parallel()
	mistakes := mistakesByRule()
	var said []string
	complete := true // false if -run has left out a case
	for _, r := range rules {
		if r.name != neverRed {
			assert.NotEmpty(t, mistakes[r.name], "no mistake turns the line %q red: add one to mistakes_*_test.go", r.name)
		}
	}
	for name, all := range mistakes {
		for _, m := range all {
			ran := false
			t.Run(name+"/"+m.name, func(t *testing.T) {
				ran = true
				result := askOne(t, name, m.change)
				assert.Equal(t, Broken, result.Verdict)
				assert.Contains(t, result.Observed, m.observed)
				said = append(said, result.Observed)
			})
			complete = complete && ran
		}
	}

	t.Run("each complaint is made", func(t *testing.T) {
		if !complete {
			t.Skip("needs all the cases")
		}
		for _, complaint := range complaints(t) {
			pattern := regexp.MustCompile(formatVerb.ReplaceAllString(regexp.QuoteMeta(complaint), ".*"))
			assert.True(t, slices.ContainsFunc(said, pattern.MatchString), "no mistake makes the judge say %q", complaint)
		}
	})
}

var formatVerb = regexp.MustCompile(`%[\\.0-9]*[a-z]`)

// complaints returns the texts that the conversations pass to the functions that can turn a line red.
func complaints(t *testing.T) (texts []string) {
	blames := []string{"require", "awaitOrFail", "awaitWhileWriting", "awaitAcknowledgedWrite", "failUnrelated", "endOnTimeout", "requireNoLeadership", "requireNoCommitAfter", "requireStaleWriteIsNotApplied"}
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	for _, name := range files {
		if name == "ending.go" { // see ending_test.go
			continue
		}
		if strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "random") || strings.HasPrefix(name, "crash") { // package judge tests those, with stores that have disks
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			call, isCall := node.(*ast.CallExpr)
			if !isCall {
				continue
			}
			method, isMethod := call.Fun.(*ast.SelectorExpr)
			if !isMethod {
				continue
			}
			endsRed := method.Sel.Name == "end" && call.Args[0].(*ast.Ident).Name == "Broken"
			if endsRed || slices.Contains(blames, method.Sel.Name) {
				texts = append(texts, stringLiterals(call.Args)...)
			}
		}
	}
	require.Greater(t, len(texts), len(rules), "were the functions in blames renamed?")
	return texts
}

func stringLiterals(args []ast.Expr) (texts []string) {
	for _, arg := range args {
		if literal, ok := arg.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, _ := strconv.Unquote(literal.Value) // the parser has checked it
			texts = append(texts, text)
		}
	}
	return texts
}

// The random conversations go on after that line, and find a second mistake.
func TestAMistakeTurnsOnlyItsOwnLineRed(t *testing.T) {
	t.Parallel()
	results, err := askAll(t, 7, both(afterCampaigning(forgetSavedVote), func(n *raft) {
		if len(n.followers) == 3 {
			n.do.campaign = func() { panic("four nodes") }
		}
	}))
	require.NoError(t, err)
	assert.Equal(t, []string{
		"✗ 07.4 a candidate has used its own vote: was a candidate in term 1, and voted for another after a restart",
		"– 07.* the same rules, on a log that is only a snapshot: needs the rules above",
		"✗ 07.* a node keeps running and replying (in a random conversation of seed 1): has panicked: four nodes",
		"– 07.* what a node has acknowledged survives a restart: needs the rules above",
	}, notKept(results))
}

func TestRandomConversationsFindWhatNoWrittenOneAsks(t *testing.T) {
	t.Parallel()
	for _, m := range []mistake{
		{"a loser clears its vote", "✗ 07.3 one vote per term (in a random conversation of seed 1)", afterFollowing(func(n *raft, before raft) {
			if before.role == campaigning && n.role == following {
				n.votedFor = 0
			}
		})},
		{"four nodes are not expected", "✗ 07.* a node keeps running and replying (in a random conversation of seed 1)", func(n *raft) {
			if len(n.followers) == 3 {
				n.do.campaign = func() { panic("an even number") }
			}
		}},
	} {
		t.Run(m.name, func(t *testing.T) {
			var lines []string
			inSuite(t, 7, m.change, func(t *testing.T, s *suite) {
				_, err := s.learnDialect()
				require.NoError(t, err)
				s.endSampling()
				lines = notKept([]Result{s.summariseTrials(s.tryScripts(s.ctx, s.drawScripts()))})
			})
			require.Len(t, lines, 1)
			assert.Contains(t, lines[0], m.observed)
		})
	}
}

func TestANodeThatDoesNotStartGetsOneLine(t *testing.T) {
	t.Parallel()
	for _, id := range []int{1, 2} {
		results, err := askAll(t, 7, func(n *raft) {
			if n.id == id {
				n.do.start = func() { panic("no") }
			}
		})
		require.NoError(t, err)
		assert.Equal(t, []string{"✗ 05.2 a node of three starts: did not start: it has panicked: no"}, notKept(results))
	}
}

func TestAMistakeThatNeedsASnapshotIsFound(t *testing.T) {
	t.Parallel()
	forgetsItsSnapshot := voteIf(func(n *raft, a voteArgs) bool { return len(n.log) == 1 && a.LastLogTerm > 0 || n.isUpToDate(a) })
	results := askSome(t, Judge{Stage: 7}, forgetsItsSnapshot, "gets the vote")
	assert.Contains(t, notKept(results)[0], "✗ 07.7 only a log that is up to date gets the vote (on a log that is only a snapshot)")
}

func TestTheShortCutFindsAMistakeAndInventsNone(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*raft){
		"a log has no gaps": acceptIf(func(_ *raft, a appendArgs) bool { return a.PrevLogIndex == 2 && len(a.Entries) == 1 }),
		"the leader decrements nextIndex after a rejection": func(n *raft) {
			n.do.onAppendReply = func(f *follower, a appendArgs, r reply) {
				if r.Success {
					n.onAppendReply(f, a, r)
				}
			}
		},
		"": unchanged,
	} {
		inSuite(t, 5, both(withoutElections, change), func(t *testing.T, s *suite) {
			first, found := s.askUntilBroken()
			assert.Equal(t, want != "", found)
			assert.Equal(t, want, first.Name)
		})
	}
}
