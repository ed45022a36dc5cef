//go:build solution

package durable

import "zeyrho/steps/04-journal/machine"

func (e *Engine) Commit(batch []machine.Request) ([]machine.Answer, error) {
	err := e.appendBatch(batch)
	if err == nil {
		err = e.syncBatch()
	}
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	index := e.journal.Last() - uint64(len(batch))
	var answers []machine.Answer
	for _, r := range batch {
		index++
		answers = append(answers, e.machine.Apply(index, r))
	}
	return answers, nil
}
