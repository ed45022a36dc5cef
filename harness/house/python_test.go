package house_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Python lets five connections wait, and the judge's clients open more than that at once.
func TestEveryPythonServerHasRoomForABurstOfConnections(t *testing.T) {
	serverClass := regexp.MustCompile(`(?m)^class \w+\([\w.]*(TCP|HTTP)Server\):.*\n(( +.*)?\n)*`)
	root := os.DirFS("../..")
	servers := 0
	checkFile := func(name string, _ fs.DirEntry, err error) error {
		if ext := path.Ext(name); err != nil || ext != ".py" && ext != ".md" {
			return err
		}
		text, err := fs.ReadFile(root, name)
		for _, class := range serverClass.FindAllString(string(text), -1) {
			servers++
			assert.Contains(t, class, "request_queue_size = 128", name)
		}
		return err
	}
	for _, dir := range []string{"docs", "exercises", "solutions"} {
		require.NoError(t, fs.WalkDir(root, dir, checkFile))
	}
	assert.Positive(t, servers)
}
