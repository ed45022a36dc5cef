package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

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
func playStage(root string, moves []string) ([]frame, error) {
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
	cmd.Env = append(os.Environ(), "DIR="+dir)
	cmd.Stdin = strings.NewReader(strings.Join(moves, "\n"))
	cmd.Stderr = &complaint
	said, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, &complaint)
	}

	var frames []frame
	for line := range bytes.Lines(said) {
		var f frame
		if err := json.Unmarshal(line, &f.logs); err != nil {
			return nil, err
		}
		frames = append(frames, f)
	}
	return frames, nil
}
