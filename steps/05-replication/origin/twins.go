package origin

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/05-replication/node"
)

// Once a copy has been started under the name of its original, one node has two directories. They must
// not run at once. And if the original is started again later, it is the one that has forgotten something.

// lockOriginal keeps a copy and its original from running at once under the same name. Each has the
// addresses of the other's peers, who could not tell the two apart.
func (o *Origin) lockOriginal() error {
	path := o.mark.CopyOf
	if path == "" || path == o.mark.Dir {
		return nil
	}
	theirs, err := readMark(path)
	isTwin := err == nil && theirs.ID == o.mark.ID && theirs.Node == o.mark.Node
	if !isTwin {
		return nil
	}

	d, err := disk.OpenDir(path)
	if err == nil {
		o.original, err = d.Lock()
	}
	if errors.Is(err, disk.ErrLocked) {
		return fmt.Errorf("this is a copy of %s, which is in use. Stop that node or, to try a backup, start every node of the copy with another name, such as -cluster trial", path)
	}
	return nil // an original that cannot be locked cannot be started either
}

// succession says which of a node's directories was started last. The original may have been moved
// away by then, so this is kept next to the place where it ran: in .n2.successor for the directory n2.
type succession struct {
	ID         string `json:"id"`
	Node       string `json:"node"`
	Generation string `json:"generation"`
}

func successionFile(dir string) string { return "." + filepath.Base(dir) + ".successor" }

// isSuperseded reports whether a copy has taken over from the directory with this mark.
func (m mark) isSuperseded() bool {
	var s succession
	b, err := os.ReadFile(filepath.Join(filepath.Dir(m.Dir), successionFile(m.Dir)))
	if err != nil || json.Unmarshal(b, &s) != nil {
		return false
	}
	return s.ID == m.ID && s.Node == m.Node && s.Generation != m.Generation
}

// supersede records that the directory with this mark takes over from any other that ran at dir.
func (m mark) supersede(dir string) error {
	above := filepath.Dir(dir)
	if _, err := os.Stat(above); err != nil {
		return nil // the copy comes from another machine, say
	}
	d, err := disk.OpenDir(above)
	if err != nil {
		return err
	}
	b, err := json.Marshal(succession{m.ID, m.Node, m.Generation})
	if err != nil {
		return err
	}
	return node.Replace(d, successionFile(dir), func(f disk.File) error { return f.Append(b) })
}
