package mutant

import "strings"

// addedLines reports for each line of after whether a diff from before would mark it with +.
func addedLines(before, after string) []bool {
	old, now := strings.Split(before, "\n"), strings.Split(after, "\n")

	// common[i][j] is the length of the longest common subsequence of old[i:] and now[j:].
	common := make([][]int, len(old)+1)
	common[len(old)] = make([]int, len(now)+1)
	for i := len(old) - 1; i >= 0; i-- {
		common[i] = make([]int, len(now)+1)
		for j := len(now) - 1; j >= 0; j-- {
			if old[i] == now[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}

	added := make([]bool, len(now))
	for i, j := 0, 0; j < len(now); {
		switch {
		case i < len(old) && old[i] == now[j]:
			i, j = i+1, j+1
		case i < len(old) && common[i+1][j] >= common[i][j+1]:
			i++
		default:
			added[j] = true
			j++
		}
	}
	return added
}
