package wasmsim

import (
	"bytes"
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
)

// changeGuest replaces a text in the guest. To the simulator, that is as if Go's runtime had changed.
func changeGuest(t *testing.T, old, changed string) {
	names, err := fs.Glob(embeddedGuest, "guest/*")
	require.NoError(t, err)
	files := fstest.MapFS{}
	for _, name := range names {
		text, err := embeddedGuest.ReadFile(name)
		require.NoError(t, err)
		files[name] = &fstest.MapFile{Data: bytes.ReplaceAll(text, []byte(old), []byte(changed))}
	}
	guest = files
	t.Cleanup(func() { guest = embeddedGuest })
}

const stage04 = "../../../solutions/from-scratch/04"

func TestGosVersionIsBlamedIfItsRuntimeLacksSomething(t *testing.T) {
	changeGuest(t, "runtime.cheaprand", "runtime.gone")
	_, err := Compile(t.Context(), stage04, t.TempDir())
	require.ErrorAs(t, err, new(UnsupportedError))
	assert.Regexp(t, `does not know the runtime of go1\.\d+`, err.Error())
}

func TestARunSaysWhetherItHasFoundTheRuntimesGenerators(t *testing.T) {
	if !slow.Full() {
		t.Skip("it compiles two stores: FULL=1")
	}
	unknown := func() bool {
		compiled, err := Compile(t.Context(), stage04, t.TempDir())
		require.NoError(t, err)
		p, err := loadProgram(t.Context(), compiled.folder)
		require.NoError(t, err)
		return p.run(Job{Stage: 4, Seed: 1}, &resumeMarker{make([]byte, resumeMarkerSize)}).UnknownRuntime
	}
	assert.False(t, unknown())
	changeGuest(t, "[4]uint64", "[5]uint64")
	assert.True(t, unknown())
}
