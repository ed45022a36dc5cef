package search

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/slow"
	"zeyrho/steps/06-catchup/catchup"
	"zeyrho/steps/07-failover/election"
	"zeyrho/steps/07-failover/reads"
)

// A field that is renamed would no longer be skipped, and the search would grow without a word.
func TestTheFingerprintSkipsOnlyFieldsThatExist(t *testing.T) {
	structs := map[string]reflect.Type{}
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		switch typ.Kind() {
		case reflect.Pointer, reflect.Slice:
			visit(typ.Elem())
		case reflect.Struct:
			if structs[typ.String()] != nil {
				return
			}
			structs[typ.String()] = typ
			for i := range typ.NumField() {
				visit(typ.Field(i).Type)
			}
		}
	}
	visit(reflect.TypeOf(actor{}.parts))
	visit(reflect.TypeFor[reads.Reads]()) // only interfaces lead to these three
	visit(reflect.TypeFor[catchup.Guard]())
	visit(reflect.TypeFor[election.Election]())

	exist := func(name string, fields []string) {
		if !assert.Contains(t, structs, name) {
			return
		}
		for _, field := range fields {
			_, found := structs[name].FieldByName(field)
			assert.True(t, found, "%s has no field %s", name, field)
		}
	}
	for name, fields := range passed {
		exist(name, fields)
	}
	exist("replication.Replication", leaderFields)
	exist("election.Election", candidateFields)
	exist("raft.Raft", raftCandidateFields)
}

// Without Follower.contact, the search would lose a third of its states and still pass.
func TestASearchFailsIfATimeIsRenamed(t *testing.T) {
	if !slow.Full() {
		t.Skip("compiles three steps again: FULL=1")
	}
	root, err := filepath.Abs("../../../..")
	require.NoError(t, err)
	files, err := filepath.Glob("../../../../steps/05-replication/replication/*.go")
	require.NoError(t, err)

	dir, replace := t.TempDir(), map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		renamed := filepath.Join(dir, filepath.Base(file))
		require.NoError(t, os.WriteFile(renamed, regexp.MustCompile(`\bcontact\b`).ReplaceAll(text, []byte("lastContact")), 0o644))
		replace[filepath.Join(root, "harness/matrix/engines/search", file)] = renamed
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	overlay := filepath.Join(dir, "overlay.json")
	require.NoError(t, os.WriteFile(overlay, text, 0o644))

	out, err := exec.Command("go", "run", "-overlay", overlay, "../../cmd/driver", "search", "-what", "two-ends").CombinedOutput()
	require.Error(t, err, "%s", out)
	require.Contains(t, string(out), "replication.Follower has no field contact")
}
