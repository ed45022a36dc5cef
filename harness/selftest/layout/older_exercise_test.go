package layout_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnExerciseFromBeforeTheWingsIsTestedByItsOwnScripts(t *testing.T) {
	const older = `echo "the older script, for $1"`
	dir := tinyCourse(t, map[string]string{"older/sim.sh": older, "older/judge.sh": older})
	said, status := typeInCourse(t, dir, `set -e
		commit() { git add -A; git -c user.name=a -c user.email=a@b commit -q --allow-empty "$@"; }
		git init -q -b exercise/4.1
		cp -R harness/scripts today; cp older/* harness/scripts; commit -m release
		commit -m 'begun: 4.1' -m "from main at $(git rev-parse HEAD)"
		cp today/* harness/scripts
		make sim-4; make judge-5`)
	assert.Zero(t, status, said)
	assert.Equal(t, "the older script, for 4\nthe older script, for 5\n", said)
}
