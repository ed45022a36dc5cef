package judge

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/judge/mistakes"
	"zeyrho/harness/rig/cmdline"
)

func TestTeethSpareRaftsOfOtherDesigns(t *testing.T) {
	skipUnlessFull(t, "a minute for each design")
	for _, d := range diffsIn(t, mistakes.Designs) {
		t.Run(d.Name, func(t *testing.T) {
			requireStatus(t, cmdline.ExitOK, append([]string{"-stage", "8", "--"}, storeCommand(t, d.Name)...)...)
		})
	}
}

func TestTeethAdmitThatChunksWereNotRead(t *testing.T) {
	skipUnlessFull(t, "seconds for each store")
	for store, untested := range map[string]string{
		"chunks-have-their-own-call": "your snapshot seems to travel in chunks",
		"has-its-own-messages":       "the judge cannot read your nodes' messages",
	} {
		t.Run(store, func(t *testing.T) {
			requireVerdict(t, cmdline.ExitOK, "Only partly tested: "+untested, "-stage", "8", "-scenario", "long-gone", "--", storeProgram(t, store))
		})
	}
}

func TestTeethSpareAStoreThatRefusesAfterDamage(t *testing.T) {
	skipUnlessFull(t, "half a minute")
	requireVerdict(t, cmdline.ExitOK, "✓ stray-zero", "-stage", "4", "-scenario", "stray-zero", "--", storeProgram(t, "refuses-after-damage"))
}

func TestTeethSpareASnapshotThatHoldsTheMembers(t *testing.T) {
	skipUnlessFull(t, "half a minute")
	said := requireStatus(t, cmdline.ExitOK, "-stage", "8", "-scenario", "rules", "--", storeProgram(t, "a-snapshot-holds-the-first-list"))
	assert.Contains(t, unwrapped(said), "✓ rules")
}

func TestTeethFindTheLeaderOfAGroupThatForwards(t *testing.T) {
	skipUnlessFull(t, "seconds")
	said := requireStatus(t, cmdline.ExitOK, "-part", "shards", "-scenario", "shards-failover", "--", storeProgram(t, "groups-forward"))
	assert.NotContains(t, unwrapped(said), "which of them leads")
}

// buildShape vets a shape and returns its program.
func buildShape(t *testing.T, shape string) string {
	return buildOnce(t, "shape "+shape, func(program string) {
		dir := t.TempDir()
		require.NoError(t, mistakes.WriteShape(repository(t), dir, shape))
		runGo(t, dir, "vet", ".")
		runGo(t, dir, "build", "-buildvcs=false", "-o", program)
	})
}

func TestEveryShapeBuilds(t *testing.T) {
	t.Parallel()
	for _, shape := range mistakes.Shapes {
		assert.FileExists(t, buildShape(t, shape))
	}
}

func TestTeethSpareStoresOfOtherShapes(t *testing.T) {
	skipUnlessFull(t, "a minute for each shape")
	for _, shape := range mistakes.Shapes {
		t.Run(shape, func(t *testing.T) {
			requireStatus(t, cmdline.ExitOK, "-stage", "8", "--", buildShape(t, shape))
		})
	}
}
