package partition_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"zeyrho/harness/lab/memnet"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/04-journal/machine"
	"zeyrho/steps/08-transactions/internal/manual"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/shell"
)

// coordinate runs commands in a new shell. Each exchange is a command, " → ", and a substring of the expected
// output.
func (s *served) coordinate(groups manual.Groups, exchanges ...string) {
	desk := txn.NewShellSession(s.Client, s.Client)
	desk.SeveralGroups = true
	get := shell.Verb{Name: "get", Run: func(ctx context.Context, args []shell.Word, out io.Writer) error {
		it, err := desk.Get(ctx, args[0].Text)
		fmt.Fprintf(out, "%q", it.Value)
		return err
	}}
	verbs := append(manual.Extend(&desk, groups), get)

	for _, e := range exchanges {
		line, want, _ := strings.Cut(e, " → ")
		answer, err := s.typedWith(verbs, line)
		if errors.Is(err, kv.ErrUnknown) {
			answer = "unknown"
		} else if err != nil {
			answer = "error: " + err.Error()
		}
		require.Contains(s.t, answer, want, line)
	}
}

const (
	prepareZoe  = "prepare T at g1 put zoe 110 primary g0 → yes: g1 has prepared T"
	commitAlice = "commit T at g0 put alice 90 → ok, T has committed"
)

func TestACoordinatorByHandCannotSplitATransaction(t *testing.T) {
	paid, unpaid := []int{90, 110}, []int{100, 100}
	for name, c := range map[string]struct {
		exchanges []string
		then      []int
	}{
		"all three requests":      {[]string{prepareZoe, commitAlice, "commit T at g1 → ok, g1 knows that T has committed"}, paid},
		"nobody tells g1":         {[]string{prepareZoe, commitAlice}, paid},
		"a reader comes between":  {[]string{prepareZoe, `get zoe → "100"`, "commit T at g0 put alice 90 → too late, T was aborted", "commit T at g1 → error: T is aborted"}, unpaid},
		"another name":            {[]string{prepareZoe, "commit U at g0 put alice 90 → error: no group has voted on U"}, unpaid},
		"the participant first":   {[]string{prepareZoe, "commit T at g1 → error: T is undecided"}, unpaid},
		"a no":                    {[]string{"prepare T at g1 put zoe 110 if 999 primary g0 → no: ", "commit T at g0 put alice 90 → error: T is aborted"}, unpaid},
		"the primary's no":        {[]string{prepareZoe, `commit T at g0 put alice 90 if 999 → conflict: "alice" is at`, "commit T at g1 → error: T is aborted"}, unpaid},
		"commit after abort":      {[]string{prepareZoe, "abort T at g1 → ok, g1 knows that T is aborted", "commit T at g0 put alice 90 → error: T is aborted"}, unpaid},
		"abort after commit":      {[]string{prepareZoe, commitAlice, "abort T at g1 → error: T has committed"}, paid},
		"a name that comes again": {[]string{prepareZoe, commitAlice, "prepare T at g1 put zoe 120 primary g0 → choose a new name"}, paid},
		"a key of another group":  {[]string{`prepare T at g1 put alice 0 primary g0 → group "g0" has "alice"`, prepareZoe, commitAlice}, paid},
		"and at the primary":      {[]string{prepareZoe, `commit T at g0 put zoe 0 → group "g1" has "zoe"`, commitAlice}, paid},
		"the plain verbs":         {[]string{"begin → ok", "abort → rolled back", "begin → ok", `get zoe → "100"`, "commit → ok, version"}, unpaid},
		"slips": {[]string{
			"prepare → name is missing",
			"prepare T g1 → must follow the name",
			"prepare T at g1 put zoe 110 → needs a put and a primary",
			"prepare T at g1 put zoe 110 if soon primary g0 → a version must follow",
			"prepare T at g1 put zoe 110 primary → syntax error",
			"prepare T at g7 put zoe 110 primary g0 → g7",
			prepareZoe,
			"commit T at g0 → needs a put",
			"commit T at g7 → g7 has no part in T",
			"abort T at g1 put zoe 0 → takes no put",
			commitAlice,
			"commit T at g1 put zoe 0 → has its put from the prepare",
		}, paid},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "zoe")
				s.coordinate(s.Client, c.exchanges...)
				require.Equal(t, c.then, values(t, s, "alice", "zoe"))
			})
		})
	}
}

func TestANameFromAnotherShellIsAnotherTransaction(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		s.coordinate(s.Client, prepareZoe, commitAlice, "commit T at g1 → ok")
		s.coordinate(s.Client, "prepare T at g1 put zoe 120 primary g0 → yes")
		require.Equal(t, []int{90, 110}, values(t, s, "alice", "zoe"))
	})
}

// answerLost delivers every two-phase commit request, but loses the answers of one group.
type answerLost struct {
	manual.Groups
	of string
}

func (a answerLost) PostPart(ctx context.Context, group string, p twophase.Request) (kv.Version, error) {
	v, err := a.Groups.PostPart(ctx, group, p)
	if group == a.of {
		return 0, kv.ErrUnknown
	}
	return v, err
}

func TestACoordinatorByHandDoesNotGuessALostAnswer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := serve(t, "", "m")
		give(t, s, "alice", "zoe")
		s.coordinate(answerLost{s.Client, "g1"}, "prepare T at g1 put zoe 110 primary g0 → error: g1 has not voted", "commit T at g0 put alice 90 → error: T is aborted")
		require.Equal(t, []int{100, 100}, values(t, s, "alice", "zoe"))

		s.coordinate(answerLost{s.Client, "g0"}, prepareZoe, "commit T at g0 put alice 90 → unknown", "abort T at g1 → error: T may have committed")
		require.Equal(t, []int{90, 110}, values(t, s, "alice", "zoe"))
	})
}

// A manual abort, forget or commit races with the prepare. The prepare arrives just as g1 checks whether T is
// prepared. So g1 finds no prepare, and yet logs the manual request after the prepare.
func TestAnEndByHandThatMeetsItsPrepareCannotSplitATransaction(t *testing.T) {
	for _, do := range []string{"abort", "forget", "commit"} {
		t.Run(do, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := serve(t, "", "m")
				give(t, s, "alice", "zoe")
				resumed := make(chan struct{})
				resume := func() { resumed <- struct{}{} }
				pause := func() { s.latest.View(t.Context(), func(*machine.Machine) { <-resumed }) }
				end := func() { s.part(1, fmt.Sprintf(`{"id": "T", "do": %q}`, do)) }
				prepare := func() { s.part(1, `{"id": "T", "do": "prepare", "primary": "g0", "txn": {"put": {"zoe": "110"}}}`) }
				var all sync.WaitGroup
				for _, next := range []func(){pause, end, pause, resume, prepare, resume} {
					all.Go(next)
					synctest.Wait()
				}
				all.Wait()

				status := s.part(0, `{"id": "T", "do": "commit", "txn": {"put": {"alice": "90"}}}`)
				require.Equal(t, 412, status, "g1 has prepared T, so it must have settled T with the primary")
				require.Equal(t, []int{100, 100}, values(t, s, "alice", "zoe"))
			})
		})
	}
}
