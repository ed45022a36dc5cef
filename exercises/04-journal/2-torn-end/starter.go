//go:build starter

package journal

import "zeyrho/steps/04-journal/disk"

// torn is called with the place where reading stopped and the reason. It cuts off a frame
// that the power cut in two, or reports damage.
//
// EXERCISE 4.2: this version plays safe and treats everything as damage. After the first
// power failure, the store never opens again.
func (j *Journal) torn(f disk.File, sc *scanner, why error, last bool, r *Recovery) error {
	return damaged(sc.segment, sc.at, sc.next, why)
}
