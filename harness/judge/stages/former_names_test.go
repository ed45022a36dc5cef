package stages

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEveryFormerNameSelectsOneTest(t *testing.T) {
	for former, successor := range successors {
		selected := map[string]bool{}
		for _, test := range All() {
			if test.IsCalled(former) {
				selected[test.Name] = true
			}
		}
		assert.Equal(t, map[string]bool{successor: true}, selected, former)
	}
}
