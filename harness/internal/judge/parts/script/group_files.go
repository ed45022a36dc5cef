package script

// DiskUse returns the size of a node's files.
func (g *Group) DiskUse(node int) int64 { return g.cluster.DiskUse(node) }

// SetEnv replaces the variables of g's Spec. Each node gets them at its next start, and keeps its files.
// The lab's clusters must have a method of the same name.
func (g *Group) SetEnv(env ...string) {
	g.Env = env
	g.cluster.(interface{ SetEnv([]string) }).SetEnv(env)
}
