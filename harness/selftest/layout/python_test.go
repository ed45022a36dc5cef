package layout_test

import (
	"path"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/testdir"
)

// Python lets five connections wait, and the judge's clients open more than that at once.
func TestEveryPythonServerHasRoomForABurstOfConnections(t *testing.T) {
	serverClass := regexp.MustCompile(`(?m)^class \w+\([\w.]*(TCP|HTTP)Server\):.*\n(( +.*)?\n)*`)
	servers := 0
	for _, dir := range []string{"docs", "exercises", "solutions"} {
		for name, text := range testdir.Files(t, "../../../"+dir) {
			if ext := path.Ext(name); ext != ".py" && ext != ".md" {
				continue
			}
			for _, class := range serverClass.FindAllString(text, -1) {
				servers++
				assert.Contains(t, class, "request_queue_size = 128", path.Join(dir, name))
			}
		}
	}
	assert.Positive(t, servers)
}
