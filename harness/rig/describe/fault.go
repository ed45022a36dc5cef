package describe

import (
	"strconv"
	"strings"
)

// Fault explains the recorded text of a fault: "late, 76 in a thousand" becomes "the network delays 7.6% of messages".
// Histories keep the short names, because checkers look faults up by them. A text with no known name is returned as it is.
func Fault(text string) string {
	name, details := text, ""
	if i := strings.IndexAny(text, ",:;"); i >= 0 {
		name, details = text[:i], text[i:]
	}
	words, known := faultNames[name]
	if !known {
		return text
	}
	before, after, isSized := strings.Cut(words, "SIZE")
	if !isSized {
		return words + details
	}
	size, hasSize := strings.CutPrefix(details, ", ")
	if !hasSize {
		return text
	}
	return before + asPercentage(size) + after
}

// asPercentage turns "76 in a thousand" into "7.6%". It returns any other size as it is.
func asPercentage(size string) string {
	n, err := strconv.Atoi(strings.TrimSuffix(size, " in a thousand"))
	if err != nil {
		return size
	}
	return strconv.FormatFloat(float64(n)/10, 'f', -1, 64) + "%"
}

// faultNames holds the words for each name. SIZE stands for the text after the name's comma.
var faultNames = map[string]string{
	"loss":         "the network drops SIZE of messages",
	"batches":      "the network drops SIZE of message batches",
	"twice":        "the network duplicates SIZE of messages",
	"late":         "the network delays SIZE of messages",
	"lose-request": "the network drops SIZE of client requests",
	"lose-reply":   "the network drops SIZE of replies to clients",
	"late-clients": "the network delays SIZE of client requests and replies",

	"kill":   "killed",
	"pause":  "paused",
	"power":  "power failure",
	"drift":  "clock drifts SIZE",
	"freeze": "clock stops",

	DiskGone:      "disk lost",
	"slow-disk":   "slow disk, syncs take SIZE",
	"disk-error":  "disk I/O error",
	"disk-full":   "disk full",
	"short-write": "short write",
	"failed-sync": "fsync fails",

	"cut":         "link down",
	"flap":        "link flaps",
	"slow-link":   "slow link, messages take SIZE",
	"slow":        "slow link",
	"a thin line": "limited bandwidth",
	"split":       "network partition",
	"bridge":      "network partition, with one node that reaches both sides",
	"deaf":        "one-way network partition: the node receives nothing",
	"mute":        "one-way network partition: the node reaches nobody",
}
