package power

import (
	"errors"
	"hash/maphash"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Image is a directory as a power failure has left it. The zero Image is empty.
type Image struct {
	names map[fileName]nameChange
	files map[fileNumber]contents // images share these, so they are never modified
}

func (im Image) clone() Image { return Image{maps.Clone(im.names), maps.Clone(im.files)} }

// apply makes a change reach the disk.
func (im Image) apply(c change) {
	switch file := im.files[c.File]; c.Kind {
	case namesChanged:
		for _, n := range c.Names {
			im.names[n.fileName] = n
		}
	case truncated:
		im.files[c.File] = file.resized(c.Size)
	case written:
		file = file.resized(file.Size) // a copy
		file.setSectors(c.Sectors)
		im.files[c.File] = file.resized(max(file.Size, c.Size))
	}
}

// walk calls visit for every file and directory, in the order of their paths.
func (im Image) walk(visit func(path string, n nameChange)) {
	byDir := map[fileNumber]map[string]nameChange{}
	for name, n := range im.names {
		if byDir[name.Dir] == nil {
			byDir[name.Dir] = map[string]nameChange{}
		}
		if n.File != noFile {
			byDir[name.Dir][name.Name] = n
		}
	}

	var descend func(dir fileNumber, path string)
	descend = func(dir fileNumber, path string) {
		entries := byDir[dir]
		delete(byDir, dir) // renames that survive only in part might form a cycle
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			visit(filepath.Join(path, name), entries[name])
			descend(entries[name].File, filepath.Join(path, name))
		}
	}
	descend(rootDir, "")
}

var hashSeed = maphash.MakeSeed()

// Hash returns a number that equal images have in common, within this process.
func (im Image) Hash() uint64 {
	var h maphash.Hash
	h.SetSeed(hashSeed)
	im.walk(func(path string, n nameChange) {
		file := im.files[n.File]
		maphash.WriteComparable(&h, path)
		maphash.WriteComparable(&h, file.Size)
		for _, at := range slices.Sorted(maps.Keys(file.Pages)) {
			maphash.WriteComparable(&h, at)
			h.Write(file.Pages[at])
		}
	})
	return h.Sum64()
}

// Restore makes dir hold the image and nothing else.
func (im Image) Restore(dir string) error {
	err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755))
	restored := map[fileNumber]string{}
	im.walk(func(path string, n nameChange) {
		path = filepath.Join(dir, path)
		switch {
		case err != nil:
		case n.Mode.IsDir():
			err = os.Mkdir(path, n.Mode.Perm()|0o700)
		case restored[n.File] != "":
			err = os.Link(restored[n.File], path)
		default:
			restored[n.File], err = path, createFile(path, n.Mode, im.files[n.File])
		}
	})
	return err
}

func createFile(path string, mode fs.FileMode, c contents) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode.Perm())
	if err != nil {
		return err
	}
	return errors.Join(c.writeTo(f), f.Close())
}
