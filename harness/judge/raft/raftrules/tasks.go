package raftrules

import "slices"

// TaskOf returns the stage and the task that teach the rule with that name. Both are 0 if there is no such rule.
func TaskOf(name string) (stage, task int) {
	for _, r := range rules {
		if r.name == name {
			return r.stage, r.task
		}
	}
	return 0, 0
}

// TasksOf returns the first task of a stage's page by which there are rules to ask, and the last that adds one.
// Both are 0 if the stage adds no rule.
func TasksOf(stage int) (first, last int) {
	for _, r := range rules {
		if r.stage == stage {
			last = max(last, r.task)
		}
	}
	switch {
	case last == 0:
		return 0, 0
	case stage == rules[0].stage:
		return rules[0].task, last
	}
	return 1, last
}

// isTaught reports whether the pages have taught r by the task that the store has reached.
func (j Judge) isTaught(r rule) bool {
	return r.stage < j.Stage || r.stage == j.Stage && (j.Task == 0 || r.task <= j.Task)
}

// isMidStage reports whether some rules of the stage are yet to be taught. Only the written conversations
// can be held then, because any other may need any rule.
func (j Judge) isMidStage() bool {
	_, last := TasksOf(j.Stage)
	return 0 < j.Task && j.Task < last
}

// sampleSnapshotUnjudged holds the conversation that shows whether the log is cut, if the asked rules need that but
// do not include it. Its own rule is yet to be taught, so its verdict does not count.
func (s *suite) sampleSnapshotUnjudged(asked []rule) {
	takesSnapshot := func(r rule) bool { return r.takesSnapshot }
	sampler := rules[slices.IndexFunc(rules, takesSnapshot)]
	if slices.ContainsFunc(asked, takesSnapshot) || !slices.ContainsFunc(asked, func(r rule) bool { return r.stage == sampler.stage }) {
		return
	}
	sampler.hasNoEnding = true
	s.askRule(s.ctx, sampler)
}
