package coordinator_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/06-catchup/tree"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// group is a fake group that applies each request directly to a twophase.Map, without nodes or replication.
type group struct{ *twophase.Map }

func (g group) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	p := what.(twophase.Request)
	p.Numbered = true
	r, err := g.Change(g.Applied()+1, p.Record())
	if r.Status == kv.Conflict {
		return 0, &mvcc.Conflict{}
	}
	return r.Version, err
}

// link is the connection from a coordinator to a group. It calls before ahead of each request, and drops the
// request if that returns an error.
type link struct {
	to     group
	before func() error
}

func (l link) Post(ctx context.Context, path string, what any) (kv.Version, error) {
	if err := l.before(); err != nil {
		return 0, err
	}
	return l.to.Post(ctx, path, what)
}

// payment is a transaction that writes alice in group a, the primary, and zoe in group b.
type payment struct{ a, b group }

func newPayment() payment {
	return payment{group{twophase.NewMap(tree.New())}, group{twophase.NewMap(tree.New())}}
}

// requests lists what the coordinator of a payment sends, in order.
var requests = []string{"prepare to b", "commit to a", "commit to b", "forget to a"}

// commit runs the coordinator. Ahead of each request, it calls before with that request's index in requests.
func (p payment) commit(t *testing.T, before func(request int) error) {
	sent := 0
	count := func() error {
		sent++
		return before(sent - 1)
	}
	put := func(key string) mvcc.Txn { return mvcc.Txn{Put: map[string]mvcc.Value{key: mvcc.Value("new")}} }
	a := coordinator.Participant{Poster: link{p.a, count}, Name: "a", Txn: put("alice")}
	b := coordinator.Participant{Poster: link{p.b, count}, Name: "b", Txn: put("zoe")}
	_, _ = coordinator.Commit(t.Context(), a, []coordinator.Participant{b}) // the test checks the groups' state instead
}

// settle calls Settle if b is in doubt.
func (p payment) settle(t *testing.T, story string) {
	t.Helper()
	if len(p.b.Open) == 0 {
		return
	}
	if err := coordinator.Settle(t.Context(), p.a, p.b, p.b.Open[0].ID); err != nil {
		t.Fatalf("%s Both groups answer, so Settle should succeed, but it returns an error of type %T.", story, err)
	}
	if len(p.b.Open) > 0 {
		t.Fatalf("%s Settle has returned nil, but b has not heard the outcome, and zoe is still locked.", story)
	}
}

// checkAtomic fails the test if only one of the groups has written.
func (p payment) checkAtomic(t *testing.T, story string) {
	t.Helper()
	paid, received := p.a.Get("alice").Exists(), p.b.Get("zoe").Exists()
	switch {
	case paid && !received:
		t.Fatalf("%s The primary a has committed, but b has aborted: alice has paid, and zoe gets nothing.", story)
	case received && !paid:
		t.Fatalf("%s Group b has committed, but the primary a has not: zoe gets money that alice never paid.", story)
	}
}

func TestADeadCoordinatorLeavesAllOrNothing(t *testing.T) {
	for fatal, name := range requests {
		story := fmt.Sprintf("The coordinator dies before its %s, and b settles.", name)
		p := newPayment()
		p.commit(t, func(request int) error {
			if request >= fatal {
				return kv.ErrUnknown
			}
			return nil
		})
		p.settle(t, story)
		p.checkAtomic(t, story)
	}
}

func TestAPausedCoordinatorCannotChangeTheOutcome(t *testing.T) {
	for late, name := range requests {
		story := fmt.Sprintf("The coordinator is paused before its %s, b settles, and the coordinator goes on.", name)
		p := newPayment()
		p.commit(t, func(request int) error {
			if request == late {
				p.settle(t, story)
			}
			return nil
		})
		p.checkAtomic(t, story)
	}
}

// recorder is a fake group that records its requests and always gives the same answer.
type recorder struct {
	says  error
	asked []twophase.Action
}

func (c *recorder) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	c.asked = append(c.asked, what.(twophase.Request).Do)
	return 1, c.says
}

func TestWhoSettlesAsksThePrimaryAndDoesNotGuess(t *testing.T) {
	silence := errors.New("nobody answers")
	abort, commit := []twophase.Action{twophase.Abort}, []twophase.Action{twophase.Commit}
	for _, test := range []struct {
		story   string
		primary error
		then    []twophase.Action
	}{
		{"The primary aborts.", nil, abort},
		{"The primary has committed.", &mvcc.Conflict{}, commit},
		{"The primary has committed, and its *mvcc.Conflict is wrapped in another error.", fmt.Errorf("too late: %w", &mvcc.Conflict{}), commit},
		{"The primary cannot be reached, so the outcome is unknown.", silence, nil},
		{"The primary's answer is lost, so the outcome is unknown.", kv.ErrUnknown, nil},
	} {
		primary, participant := &recorder{says: test.primary}, new(recorder)
		err := coordinator.Settle(t.Context(), primary, participant, "T")
		inDoubt := test.then == nil
		switch {
		case !slices.Equal(primary.asked, abort):
			t.Fatalf("%s It should get one abort and nothing else, but it gets %v.", test.story, primary.asked)
		case inDoubt && participant.asked != nil:
			t.Fatalf("%s The participant must stay in doubt, but it is told to %s.", test.story, participant.asked[0])
		case !slices.Equal(participant.asked, test.then):
			t.Fatalf("%s The participant should get %v, but it gets %v.", test.story, test.then, participant.asked)
		case inDoubt && err == nil:
			t.Fatalf("%s The keys stay locked, so Settle must return an error, but it returns nil.", test.story)
		case !inDoubt && err != nil:
			t.Fatalf("%s The participant follows it, so Settle must return nil, but it returns: %v", test.story, err)
		}
	}

	if err := coordinator.Settle(t.Context(), new(recorder), &recorder{says: silence}, "T"); !errors.Is(err, silence) {
		t.Fatalf("The participant does not answer. Settle must return that error, but it returns: %v", err)
	}
}
