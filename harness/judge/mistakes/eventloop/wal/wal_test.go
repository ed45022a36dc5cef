package wal

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestATornTailIsCutOffTheFile(t *testing.T) {
	line := string(encode([]byte("torn")))
	for _, tail := range []string{"", line[:4], line[:len(line)-1], "\x00\x00\x00" + line[3:], "\x00\x00"} {
		path := filepath.Join(t.TempDir(), "wal")
		require.NoError(t, os.WriteFile(path, append(encode([]byte("a")), tail...), 0o644))
		for _, want := range []string{"[a]", "[a b]"} {
			f, records, err := Open(path)
			require.NoError(t, err)
			assert.Equal(t, want, fmt.Sprintf("%s", records), "%q", tail)
			require.NoError(t, f.Append([]byte("b")))
			require.NoError(t, f.Close())
		}
	}
}

func TestOtherDamageIsAnError(t *testing.T) {
	line := string(encode([]byte("a")))
	for _, data := range []string{"\x00" + line[1:] + line, line[:9] + "b\n"} {
		_, _, err := decode([]byte(data))
		assert.Error(t, err, "%q", data)
	}
}
