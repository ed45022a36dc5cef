package partition_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/08-transactions/shards/partition"
)

func TestAMistakeInTheMapIsNamedByGroupAndField(t *testing.T) {
	first := partition.Group{Name: "a", At: "http://127.0.0.1:1, http://db.example,http://[::1]:1/"}
	read := func(all ...partition.Group) error {
		text, err := json.Marshal(append(partition.Groups{}, all...))
		require.NoError(t, err)
		file := filepath.Join(t.TempDir(), "groups.json")
		require.NoError(t, os.WriteFile(file, text, 0o600))
		_, err = partition.ReadGroups(file)
		return err
	}
	require.ErrorContains(t, read(), "at least one group")

	for field, mistakes := range map[string][]string{
		"name": {"", "a", "A", " b", "b\n", "../b", `b\c`, strings.Repeat("b", 65)},
		"from": {"", strings.Repeat("m", kv.MaxKey+1)},
		"at": {
			"", " ", "x:2", "https://x:2", "http://", "http://:2", "http://x:2,", "http://x:2 http://x:3",
			"http://x:0", "http://x:65536", "http://x:two", "http://x:2/kv", "http://x:2?", "http://x:2#y", "http://me@x:2",
			"http://0.0.0.0:2", "http://[::]:2", "http://::1:2", "http://127.0.0.256:2", "http://x..y:2", "http://x;y:2",
			"http://x:2,http://X:2", "http://127.0.0.1:1", "http://127.0.0.1:01", "http://LocalHost:1", "HTTP://DB.example.:80",
			"http://[0:0::1]:1", "http://[::ffff:127.0.0.1]:1",
		},
	} {
		for _, mistake := range mistakes {
			g := partition.Group{Name: "b", From: "m", At: "http://localhost:2"}
			require.NoError(t, read(first, g))
			*map[string]*string{"name": &g.Name, "from": &g.From, "at": &g.At}[field] = mistake

			err := read(first, g)
			require.ErrorIs(t, err, kv.ErrInvalid, "%s: %q", field, mistake)
			require.Regexp(t, `group 2, ".*": "`+field+`": `, err.Error())
		}
	}
}
