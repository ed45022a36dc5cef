package stages

// SetEnv does the work of script.Group.SetEnv.
func (s scriptCluster) SetEnv(env []string) {
	for _, n := range s.c.Nodes {
		stateOf(n).Env = env
	}
}
