package store

// hasLogOfEarlierStep reports whether n was opened on a directory of step 05 or 06. As a rule
// node.Open refuses those, but an epoch file from an earlier edition does not name its step. The
// log still tells: in step 07 it names the members from the start.
func (n *Node) hasLogOfEarlierStep() bool {
	return n.Log.Last().Index > 0 && len(n.Members.All()) == 0
}
