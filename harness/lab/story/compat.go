package story

import (
	"os"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
)

// inPassingMeaning returns the lines of a script as they should be played. In release 1293bc92, "promote longest"
// meant what is now "promote longest ties=lowest". Both meanings are released, and a script does not say which
// it has. So it gets the older meaning if it passes only with that.
func (s *Story) inPassingMeaning(lines []storyrun.Event, newPlayer func(*Story) Player) []storyrun.Event {
	older, matters, hasPromoted := slices.Clone(lines), false, false
	for i, line := range lines {
		if line.Kind == storyrun.Move && slices.Equal(strings.Fields(line.Text), []string{"promote", "longest"}) {
			older[i].Text += " ties=lowest"
			hasPromoted = true
		}
		matters = matters || hasPromoted && line.Kind == storyrun.Right
	}
	if matters && !s.wouldPass(lines, newPlayer) && s.wouldPass(older, newPlayer) {
		return older
	}
	return lines
}

// wouldPass plays lines on nodes of their own. Its events, and whatever the nodes print, go nowhere.
func (s *Story) wouldPass(lines []storyrun.Event, newPlayer func(*Story) Player) bool {
	nowhere, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		s.t.Fatal(err)
	}
	defer nowhere.Close()
	stdout := os.Stdout
	defer func() { os.Stdout = stdout }()
	os.Stdout = nowhere

	trial := &Story{t: s.t, heard: map[string]string{}}
	return trial.play(lines, newPlayer(trial)) == nil && !trial.run.Failed()
}
