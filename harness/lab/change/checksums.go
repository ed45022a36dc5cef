package change

import (
	"crypto/sha256"
	"fmt"
	"hash"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/util/overlay"
)

// ChecksumFile holds the Checksums of our steps. make refresh writes it.
const ChecksumFile = "harness/lab/change/steps.sum"

// IsOurs reports whether the steps are exactly as we published them, tests included, and git shows no change to
// the harness. When in doubt, it reports false.
//
// Git alone cannot tell: in a new clone of a reader's fork, her commits look like ours, and a download has no git.
// The checksums alone would trust a contributor's edit as soon as she has run make refresh.
func (c Change) IsOurs() bool {
	if len(c.WithCommits().files) > 0 || overlay.Inherited() != "" {
		return false
	}
	ours, err := os.ReadFile(filepath.Join(c.root, ChecksumFile))
	if err != nil {
		return false
	}
	present, err := Checksums(c.root)
	return err == nil && present == string(ours)
}

// Checksums returns a line for each folder of the steps, with a hash of the files that the compiler or a test reads.
func Checksums(root string) (string, error) {
	files := os.DirFS(root)
	sums := map[string]hash.Hash{}
	err := fs.WalkDir(files, "steps", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || isNeverRead(name) {
			return err
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		dir := path.Dir(name)
		if sums[dir] == nil {
			sums[dir] = sha256.New()
		}
		fmt.Fprintf(sums[dir], "%q %d\n%s", name, len(text), text)
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("compute the steps' checksums: %w", err)
	}

	var lines strings.Builder
	for _, dir := range slices.Sorted(maps.Keys(sums)) {
		fmt.Fprintf(&lines, "%x %s\n", sums[dir].Sum(nil)[:8], dir)
	}
	return lines.String(), nil
}
