package script

// DiskUse returns the size of a node's files.
func (g *Group) DiskUse(node int) int64 { return g.cluster.DiskUse(node) }

// SetEnv gives each node of g other variables than those of its Spec, from its next start on. It keeps its files.
// The lab's clusters must have a method of the same name.
func (g *Group) SetEnv(env ...string) {
	g.cluster.(interface{ SetEnv([]string) }).SetEnv(env)
}
