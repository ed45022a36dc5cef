package runpage

import (
	"strconv"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/lazyregexp"
)

// rated matches what the simulator records for a fault that hits at random: "twice, 97 in a thousand".
var rated = lazyregexp.New(`^([a-z-]+), (\d+) in a thousand$`)

// faultInWords turns the simulator's name for a fault into words that need no manual. Any other
// text stays as it is.
func faultInWords(text string) string {
	if m := rated().FindStringSubmatch(text); m != nil {
		n, _ := strconv.ParseFloat(m[2], 64)
		if what, known := ratedFaults[m[1]]; known {
			return strconv.FormatFloat(n/10, 'f', -1, 64) + "\u00a0% of " + what
		}
	}
	name, _, _ := strings.Cut(text, ", ")
	if words, known := namedFaults[name]; known {
		return words + text[len(name):]
	}
	return text
}

var ratedFaults = map[string]string{
	"loss":         "messages are lost",
	"batches":      "batches of messages are lost",
	"twice":        "messages arrive twice",
	"late":         "messages are overtaken by later ones",
	"lose-request": "client requests are lost",
	"lose-reply":   "replies to clients are lost",
	"late-clients": "client requests and replies arrive late",
}

var namedFaults = map[string]string{
	"kill":            "is killed",
	"pause":           "is paused",
	describe.DiskGone: "loses its disk",
	"slow-disk":       "has a slow disk",
	"drift":           "has a clock that drifts",
	"freeze":          "has a clock that has stopped",
	"flap":            "link comes and goes",
	"slow-link":       "slow link",
	"split":           "network partition",
	"bridge":          "network partition, with one node that reaches both sides",
	"deaf":            "one-way network partition: the node receives nothing",
	"mute":            "one-way network partition: the node reaches nobody",
}
