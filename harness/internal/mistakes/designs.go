package mistakes

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// A design is a right Raft that differs from ours as real ones do. No test may fail it. It is kept as a
// diff, whose first line names the store in solutions/from-scratch that it changes.

func designsFolder(root string) string {
	return filepath.Join(root, "harness", "internal", "mistakes", "testdata", "designs")
}

// Designs lists the designs. root is the root of the repository.
func Designs(root string) (names []string, err error) {
	files, err := os.ReadDir(designsFolder(root))
	for _, f := range files {
		names = append(names, strings.TrimSuffix(f.Name(), ".diff"))
	}
	return names, err
}

// WriteDesign makes dir a reader's folder that holds a design. It returns the name of the store that it has changed:
// 08, python or javascript.
func WriteDesign(root, dir, name string) (base string, err error) {
	diff, err := os.ReadFile(filepath.Join(designsFolder(root), name+".diff"))
	if err != nil {
		return "", err
	}
	first, _, _ := bytes.Cut(diff, []byte("\n"))
	base = strings.TrimPrefix(string(first), "base: ")
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(root, "solutions", "from-scratch", base))); err != nil {
		return "", err
	}

	apply := exec.Command("git", "apply")
	apply.Dir, apply.Stdin = dir, bytes.NewReader(diff)
	apply.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(dir)) // dir is not part of any repository
	if said, err := apply.CombinedOutput(); err != nil {
		return "", fmt.Errorf("the design %s no longer fits the store %s: %w\n%s", name, base, err, said)
	}
	return base, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module store\n\ngo 1.26\n"), 0o644)
}
