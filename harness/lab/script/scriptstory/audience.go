package scriptstory

import (
	"zeyrho/harness/lab/script"
	"zeyrho/harness/lab/story"
)

// audience is the script.Audience of a story that is not a sandbox.
type audience struct {
	*story.Story
	world *script.World
}

// Show passes a line on with the terms as people see them.
func (a audience) Show(format string, args ...any) {
	a.Story.Show("%s", a.world.Plain(format, args...))
}
