package coordinator_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/mvcc"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/twophase/coordinator"
)

// answering is a fake group. It answers each request with the error that the function returns for its action.
type answering func(twophase.Action) error

func (f answering) Post(_ context.Context, _ string, what any) (kv.Version, error) {
	return 1, f(what.(twophase.Request).Do)
}

// Commit must clean up whenever it knows the outcome: a leftover lock makes the next client wait, and a
// leftover transaction record stays for ever.
func TestACommitTidiesUpAsFarAsItKnowsTheOutcome(t *testing.T) {
	no, busy := &mvcc.Conflict{}, kv.ErrOverloaded
	for _, test := range []struct {
		name, request string // request lists the requests that fail with the error in answer
		answer        error
		want          string
		inDoubt       bool
	}{
		{"all say yes", "", nil, "prepare c, prepare b, commit a, commit b, commit c, forget a", false},
		{"b says no", "prepare b", no, "prepare c, prepare b, abort c", false},
		{"b is silent", "prepare b", kv.ErrUnknown, "prepare c, prepare b, abort b, abort c", false},
		{"the primary says no", "commit a", no, "prepare c, prepare b, commit a, abort b, abort c, forget a", false},
		{"the primary is silent", "commit a", kv.ErrUnknown, "prepare c, prepare b, commit a", true},
		{"the primary is busy", "commit a", busy, "prepare c, prepare b, commit a, abort a, abort b, abort c, forget a", false},
		{"the primary stays busy", "commit a, abort a", busy, "prepare c, prepare b, commit a, abort a", true},
		{"b misses the outcome", "commit b", kv.ErrUnknown, "prepare c, prepare b, commit a, commit b, commit c", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			var sent []string
			named := func(name string) coordinator.Participant {
				return coordinator.Participant{Name: name, Poster: answering(func(do twophase.Action) error {
					request := fmt.Sprintf("%s %s", do, name)
					sent = append(sent, request)
					if strings.Contains(test.request, request) {
						return test.answer
					}
					return nil
				})}
			}

			_, err := coordinator.Commit(t.Context(), named("a"), []coordinator.Participant{named("b"), named("c")})
			if got := strings.Join(sent, ", "); got != test.want {
				t.Errorf("The coordinator should send: %s\nIt sends: %s", test.want, got)
			}
			if errors.Is(err, kv.ErrUnknown) != test.inDoubt {
				t.Errorf("The outcome is unknown exactly if the primary may still commit, but Commit returns: %v", err)
			}
		})
	}
}
