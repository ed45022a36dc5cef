package wasmsim

import (
	"encoding/binary"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"zeyrho/harness/rig/memdisk"
	"zeyrho/steps/04-journal/disk"
)

// The files of a node are on a memdisk.Disk, which has no folders. So a path is one name there, and
// the node keeps a list of its folders. Folders are never lost, and syncing one syncs all.

const (
	stdinFD = 0
	rootFD  = 3 // DIR

	// diskLimit is how many bytes one file may have.
	diskLimit = 32 << 20
	// unsyncedLimit is how many bytes a node's disk may have to remember between two syncs.
	unsyncedLimit = 128 << 20
	// diskSeparator stands for a slash on the disk.
	diskSeparator = "\u2215"
)

// The kinds of file, as WASI numbers them.
const (
	kindDirectory = 3
	kindFile      = 4
)

// openFile is what a descriptor stands for.
type openFile struct {
	path    string
	file    disk.File // nil for a folder
	offset  int64
	appends bool // O_APPEND
	syncs   bool // O_SYNC
}

func diskName(path string) string { return strings.ReplaceAll(path, "/", diskSeparator) }

// pathArgument returns the path that the arguments of a call name: a folder's descriptor, and a string.
func (p *process) pathArgument(fd, at, size uint64) string {
	from := "."
	if dir := p.files[uint32(fd)]; dir != nil {
		from = dir.path
	}
	return path.Join(".", path.Join("/", from, string(p.memoryBytes(at, size))))
}

// withFile calls use with the open file that a descriptor stands for, unless that is a folder.
func (p *process) withFile(fd uint64, use func(*openFile) errno) errno {
	switch f := p.files[uint32(fd)]; {
	case f == nil:
		return errBadFile
	case f.file == nil:
		return errIsDir
	default:
		return use(f)
	}
}

func fileSize(f disk.File) int64 {
	n, _ := f.Size() // no file is ever closed
	return n
}

func (p *process) fdPrestatGet(a []uint64) errno {
	if uint32(a[0]) != rootFD {
		return errBadFile
	}
	p.put32(a[1], 0) // a folder
	p.put32(a[1]+4, len("/"))
	return success
}

func (p *process) fdPrestatDirName(a []uint64) errno {
	copy(p.memoryBytes(a[1], a[2]), "/")
	return success
}

func (p *process) fdFdstatGet(a []uint64) errno {
	const nonblocking = 4
	out := p.memoryBytes(a[1], 24)
	clear(out)
	switch f := p.files[uint32(a[0])]; {
	case uint32(a[0]) == stdinFD:
		out[2] = nonblocking
	case f != nil && f.file != nil:
		out[0] = kindFile
	case f != nil:
		out[0] = kindDirectory
	}
	return success
}

func (p *process) fdClose(a []uint64) errno {
	delete(p.files, uint32(a[0]))
	return success
}

func (p *process) fdRead(a []uint64) errno {
	if uint32(a[0]) != stdinFD {
		return p.withFile(a[0], func(f *openFile) errno {
			n, _ := f.file.ReadAt(p.firstBuffer(a[1]), f.offset) // it fails only at the end
			f.offset += int64(n)
			p.put32(a[3], n)
			return success
		})
	}

	n := copy(p.firstBuffer(a[1]), p.inbox)
	if n == 0 {
		return errAgain
	}
	p.inbox = p.inbox[n:]
	p.put32(a[3], n)
	return success
}

func (p *process) fdPread(a []uint64) errno {
	return p.withFile(a[0], func(f *openFile) errno {
		n, _ := f.file.ReadAt(p.firstBuffer(a[1]), int64(a[3])) // it fails only at the end
		p.put32(a[4], n)
		return success
	})
}

func (p *process) fdWrite(a []uint64) errno {
	data := p.firstBuffer(a[1])
	p.put32(a[3], len(data))
	if uint32(a[0]) < rootFD {
		p.print(data)
		if w := p.node.simulation; w.printedLines > maxPrintedLines || w.printedBytes > maxPrintedBytes {
			p.giveUp("prints without end: one run may print %d lines, or %d MiB", maxPrintedLines, maxPrintedBytes>>20)
		}
		return success
	}

	return p.withFile(a[0], func(f *openFile) errno {
		if f.appends {
			f.offset = fileSize(f.file)
		}
		p.writeAt(f, data, f.offset)
		f.offset += int64(len(data))
		return success
	})
}

func (p *process) fdPwrite(a []uint64) errno {
	return p.withFile(a[0], func(f *openFile) errno {
		data := p.firstBuffer(a[1])
		p.put32(a[4], len(data))
		p.writeAt(f, data, int64(a[3]))
		return success
	})
}

func (p *process) writeAt(f *openFile, data []byte, offset int64) {
	p.checkSize(f, offset+int64(len(data)))
	p.countUnsynced(int64(len(data)))
	if has := fileSize(f.file); offset < has { // the disk keeps a copy of the whole file
		p.countUnsynced(has)
	}
	p.node.beforeDiskCall(diskCall{memdisk.Append, f.path})
	f.file.(io.WriterAt).WriteAt(data, offset) // the disk has no faults but power failures
	p.node.afterWrite(offset, int64(len(data)))
	if f.syncs {
		p.sync(f)
	}
}

func (p *process) checkSize(f *openFile, size int64) {
	if size > diskLimit {
		p.giveUp("makes %s larger than %d MiB, which is all that the simulator allows", f.path, diskLimit>>20)
	}
}

// countUnsynced counts memory that the disk needs for what a power failure might leave.
func (p *process) countUnsynced(bytes int64) {
	p.node.unsyncedBytes += bytes
	if p.node.unsyncedBytes > unsyncedLimit {
		p.giveUp("writes so much without a sync that the simulator cannot keep track. Look for a loop that writes")
	}
}

func (p *process) fdSeek(a []uint64) errno {
	f := p.files[uint32(a[0])]
	if f == nil {
		return errBadFile
	}

	offset := int64(a[1])
	switch whence := int(uint8(a[2])); {
	case whence == io.SeekCurrent:
		offset += f.offset
	case whence == io.SeekEnd && f.file != nil:
		offset += fileSize(f.file)
	}
	if offset < 0 {
		return errInvalid
	}
	f.offset = offset
	p.put64(a[3], offset)
	return success
}

func (p *process) fdSync(a []uint64) errno {
	if f := p.files[uint32(a[0])]; f != nil {
		p.sync(f)
	}
	return success
}

// sync takes time. WebAssembly has one thread, so no other goroutine runs in that time.
func (p *process) sync(f *openFile) {
	n := p.node
	call := diskCall{memdisk.Sync, f.path}
	if f.file == nil {
		call.kind = memdisk.SyncDir
	}
	n.beforeDiskCall(call)
	p.wait(n.syncTime(), false)
	n.syncs.completed++
	n.unsyncedBytes = 0
	if f.file != nil {
		f.file.Sync() // it complains only if the file has no name, which a kernel does not
	} else {
		n.disk.SyncDir()
	}
}

func (p *process) fdFilestatSetSize(a []uint64) errno {
	return p.withFile(a[0], func(f *openFile) errno {
		want, has := int64(a[1]), fileSize(f.file)
		p.checkSize(f, want)
		p.countUnsynced(want)
		p.node.beforeDiskCall(diskCall{memdisk.Truncate, f.path})
		if want > has {
			f.file.Append(make([]byte, want-has))
		} else if f.file.Truncate(want) != nil {
			return errInvalid
		}
		return success
	})
}

// putStat describes a file, or a folder if f is nil.
func (p *process) putStat(at uint64, f disk.File) errno {
	out := p.memoryBytes(at, 64)
	clear(out)
	out[16] = kindDirectory
	if f != nil {
		out[16] = kindFile
		p.put64(at+32, fileSize(f))
	}
	return success
}

func (p *process) fdFilestatGet(a []uint64) errno {
	f := p.files[uint32(a[0])]
	if f == nil {
		return errBadFile
	}
	return p.putStat(a[1], f.file)
}

func (p *process) pathFilestatGet(a []uint64) errno {
	name := p.pathArgument(a[0], a[2], a[3])
	if p.node.folders[name] {
		return p.putStat(a[4], nil)
	}
	f, err := p.node.disk.Open(diskName(name))
	if err != nil {
		return errNoEntry
	}
	return p.putStat(a[4], f)
}

func (p *process) pathOpen(a []uint64) errno {
	const create, directory, exclusive, truncate = 1, 2, 4, 8 // flags in a[4]
	const appends, syncs = 1, 2 | 16                          // flags in a[7]

	n, flags := p.node, uint32(a[4])
	f := &openFile{path: p.pathArgument(a[0], a[2], a[3]), appends: a[7]&appends != 0, syncs: a[7]&syncs != 0}
	file, missing := n.disk.Open(diskName(f.path))
	exists := n.folders[f.path] || missing == nil

	switch {
	case exists && flags&exclusive != 0:
		return errExists
	case n.folders[f.path]:
	case exists && flags&directory != 0:
		return errNotDir
	case exists:
		f.file = file
		if flags&truncate != 0 {
			n.beforeDiskCall(diskCall{memdisk.Truncate, f.path})
			file.Truncate(0)
		}
	case flags&create == 0 || !n.folders[path.Dir(f.path)]:
		return errNoEntry
	default:
		n.beforeDiskCall(diskCall{memdisk.Create, f.path})
		f.file, _ = n.disk.Create(diskName(f.path)) // the name is free
	}

	p.lastFD++
	p.files[p.lastFD] = f
	p.put32(a[8], int(p.lastFD))
	return success
}

func (p *process) pathRename(a []uint64) errno {
	n := p.node
	from, to := p.pathArgument(a[0], a[1], a[2]), p.pathArgument(a[3], a[4], a[5])
	if n.folders[from] {
		p.giveUp("renames the folder %s, which the simulator cannot do. That is not your store's fault", from)
	}

	n.beforeDiskCall(diskCall{memdisk.Rename, to})
	if !n.folders[path.Dir(to)] || n.disk.Rename(diskName(from), diskName(to)) != nil {
		return errNoEntry
	}
	n.simulation.fireTrigger(onRename, n)
	return success
}

func (p *process) pathUnlinkFile(a []uint64) errno {
	name := p.pathArgument(a[0], a[1], a[2])
	if p.node.folders[name] {
		return errIsDir
	}
	p.node.beforeDiskCall(diskCall{memdisk.Remove, name})
	if p.node.disk.Remove(diskName(name)) != nil {
		return errNoEntry
	}
	return success
}

func (p *process) pathCreateDirectory(a []uint64) errno {
	n, name := p.node, p.pathArgument(a[0], a[1], a[2])
	switch _, missing := n.disk.Open(diskName(name)); {
	case n.folders[name] || missing == nil:
		return errExists
	case !n.folders[path.Dir(name)]:
		return errNoEntry
	}
	n.folders[name] = true
	return success
}

func (p *process) pathRemoveDirectory(a []uint64) errno {
	n, name := p.node, p.pathArgument(a[0], a[1], a[2])
	switch {
	case !n.folders[name]:
		return errNoEntry
	case len(n.listFolder(name)) > 0:
		return errNotEmpty
	}
	delete(n.folders, name)
	return success
}

// listFolder returns the paths of what a folder holds, in order.
func (n *node) listFolder(folder string) []string {
	all := slices.Collect(maps.Keys(n.folders))
	for _, name := range n.disk.Names() {
		all = append(all, strings.ReplaceAll(name, diskSeparator, "/"))
	}
	slices.Sort(all)
	return slices.DeleteFunc(all, func(name string) bool { return name == "." || path.Dir(name) != folder })
}

func (p *process) fdReaddir(a []uint64) errno {
	dir := p.files[uint32(a[0])]
	if dir == nil || dir.file != nil {
		return errNotDir
	}

	var entries []byte
	for i, name := range p.node.listFolder(dir.path) {
		if uint64(i) < a[3] { // the caller has seen it
			continue
		}
		kind := uint32(kindFile)
		if p.node.folders[name] {
			kind = kindDirectory
		}
		entries = binary.LittleEndian.AppendUint64(entries, uint64(i+1)) // where to go on
		entries = binary.LittleEndian.AppendUint64(entries, uint64(i+1)) // the inode
		entries = binary.LittleEndian.AppendUint32(entries, uint32(len(path.Base(name))))
		entries = binary.LittleEndian.AppendUint32(entries, kind)
		entries = append(entries, path.Base(name)...)
	}
	p.put32(a[4], copy(p.memoryBytes(a[1], a[2]), entries))
	return success
}
