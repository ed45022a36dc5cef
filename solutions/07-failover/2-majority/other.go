//go:build solution

package members

func Majority(voters, some []Voter) bool {
	missing := len(voters)/2 + 1
	for _, v := range some {
		if has(voters, v.ID, v.Disk) {
			missing--
		}
	}
	return missing <= 0
}
