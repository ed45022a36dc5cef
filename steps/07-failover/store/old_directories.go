package store

// hasLogOfEarlierStep reports whether n was opened on a directory of step 05 or 06. Usually
// node.Open refuses those, but an earlier release did not record the step in the file "epoch". In that case
// the log shows the step: only a log of step 07 lists the members, from entry 2 on.
//
// The log is checked only if no step is recorded, because this check can be wrong. A node of step 07 that crashes
// just after it has received entry 1 also has no members in its log, and that node must be able to restart.
func (n *Node) hasLogOfEarlierStep() bool {
	return !n.HasSavedStep() && n.Log.Last().Index > 0 && len(n.Members.All()) == 0
}
