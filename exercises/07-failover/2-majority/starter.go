//go:build starter

package members

// Majority reports whether some is a quorum: whether it includes more than half of the voters.
//
// EXERCISE 7.2: this version counts whoever says yes.
func Majority(voters, some []Voter) bool { return 2*len(some) > len(voters) }
