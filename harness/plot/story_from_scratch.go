package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"zeyrho/harness/internal/docs/strip"
	"zeyrho/harness/internal/stories/diagram"
	"zeyrho/harness/internal/stories/storyrun"
	"zeyrho/harness/internal/sys/overlay"
)

// playStage runs stage 07 with testdata/player.go as its main.go, and returns a frame for each "show".
// The moves say who times out and which messages arrive:
//
//	nodes n1 n2 n3   these nodes start
//	elect n1 n2      n1 becomes a candidate in a new term, and its request reaches n2
//	write n1 x y     n1 appends these commands
//	send n1 n2 n3    n1's whole log reaches n2 and n3
//	offer n1 n2 4    its entries after index 4 reach n2, which may refuse them; both messages are drawn
//	cut n1           n1 reaches nobody, until "heal"
//	crash n1         n1 stops leading and is drawn as down, until "restart n1"
func playStage(root string, lines []storyrun.Event) ([]strip.Frame, error) {
	var moves []string
	for _, line := range lines {
		moves = append(moves, cmp.Or(verbOf(line), line.Text))
	}

	dir, err := os.MkdirTemp("", "story")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	stage := filepath.Join(root, "solutions", "from-scratch", "07")
	player, err := os.ReadFile(filepath.Join(root, "harness", "plot", "testdata", "player.go"))
	if err != nil {
		return nil, err
	}
	overlayFile, err := overlay.Write(root, dir, "", map[string][]byte{filepath.Join(stage, "main.go"): player})
	if err != nil {
		return nil, err
	}

	var complaint bytes.Buffer
	cmd := exec.Command("go", "run", "-overlay", overlayFile, stage)
	cmd.Dir = root
	cmd.Env = append(cmd.Environ(), "DIR="+dir) // with PWD, so that go spells root as the overlay does
	cmd.Stdin = strings.NewReader(strings.Join(moves, "\n"))
	cmd.Stderr = &complaint
	said, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &complaint)
	}

	return readFrames(said)
}

// readFrames reads what testdata/player.go prints: a line for each frame.
func readFrames(said []byte) (frames []strip.Frame, err error) {
	for line := range bytes.Lines(said) {
		var nodes []struct {
			diagram.Log
			To, Says string
		}
		if err := json.Unmarshal(line, &nodes); err != nil {
			return nil, err
		}
		var f strip.Frame
		for _, n := range nodes {
			f.Logs = append(f.Logs, n.Log)
			if n.Says != "" {
				f.Messages = append(f.Messages, diagram.Message{From: n.Name, To: n.To, Text: n.Says})
			}
		}
		frames = append(frames, f)
	}
	return frames, nil
}
