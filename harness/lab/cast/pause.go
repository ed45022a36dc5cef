package cast

import "sync/atomic"

// Pause stops a goroutine at a point of the story's choosing, as the operating system may at any time.
type Pause struct {
	armed  atomic.Bool
	resume chan struct{}
	over   <-chan struct{} // closed when the story has ended
}

// NewPause returns a pause that is not armed.
func (c *Cast) NewPause() *Pause {
	return &Pause{resume: make(chan struct{}), over: c.T.Context().Done()}
}

// Arm makes the next call of Here wait.
func (p *Pause) Arm() { p.armed.Store(true) }

// Here waits for Resume if p is armed, and disarms it first, so that other goroutines pass.
func (p *Pause) Here() {
	if p.armed.Swap(false) {
		select {
		case <-p.resume:
		case <-p.over:
		}
	}
}

// Resume lets the waiting goroutine go on. On broken code there may be none.
func (p *Pause) Resume() {
	select {
	case p.resume <- struct{}{}:
	default:
	}
}
