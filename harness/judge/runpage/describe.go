package runpage

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/rig/history"
	"zeyrho/harness/util/lazyregexp"
)

// timeIn matches a word that may be a duration as Go prints it. It also matches quoted strings, so
// that keys and values are passed over whole.
var timeIn = lazyregexp.New(`"(?:[^"\\]|\\.)*"|[\w.]*\d([mµn]?s)\b`)

// rounded shortens the times in a text: "2.120298582s" becomes "2.1 s". It keeps two significant
// digits and at least one decimal, and more if different times would otherwise look equal.
func rounded(text string) string {
	for digits := 2; ; digits++ {
		exact, clash := map[time.Duration]time.Duration{}, false
		short := timeIn().ReplaceAllStringFunc(text, func(word string) string {
			d, err := time.ParseDuration(word)
			if err != nil {
				return word
			}
			unit := timeIn().FindStringSubmatch(word)[1]
			one, _ := time.ParseDuration("1" + unit)
			_, decimals, _ := strings.Cut(strings.TrimSuffix(word, unit), ".")
			places := max(1, digits+len(fmt.Sprint(int64(one)))-len(fmt.Sprint(int64(d)))-1)
			number := strconv.FormatFloat(float64(d)/float64(one), 'f', min(places, len(decimals)), 64)
			shown, _ := time.ParseDuration(number + unit)
			if other, ok := exact[shown]; ok && other != d {
				clash = true
			}
			exact[shown] = d
			return number + "\u00a0" + unit
		})
		if !clash || digits > 15 { // a float64 has no more
			return short
		}
	}
}

// padded matches a long value that is a name and then only dots, as it is quoted when it is cut
// short: "0-164.........."… (119 bytes), or the same without the quotes.
var padded = lazyregexp.New(`("?\w[\w-]*)\.{8,}("?)(?:…|\.\.\.) \(\d+ bytes\)`)

// unpadded drops the dots that make the clients' values long. They stay if different values would
// otherwise look equal.
func unpadded(text string) string {
	whole := map[string]string{}
	for _, m := range padded().FindAllStringSubmatch(text, -1) {
		if other, seen := whole[m[1]]; seen && other != m[0] {
			return text
		}
		whole[m[1]] = m[0]
	}
	return padded().ReplaceAllString(text, "${1}…${2}")
}

// opInWords describes an operation and its answer.
func opInWords(op history.Op) string { return unpadded(describe.Op(withRoundedError(op))) }

// clock formats an instant in seconds.
func clock(ns int64, places int) string {
	return strconv.FormatFloat(time.Duration(ns).Seconds(), 'f', places, 64) + "\u00a0s"
}

// placesFor returns how many decimals, from least to most, it takes to tell instants apart.
func placesFor(instants []int64, least, most int) int {
	slices.Sort(instants)
	for i := 1; i < len(instants); i++ {
		if a, b := instants[i-1], instants[i]; a != b && least < most && clock(a, least) == clock(b, least) {
			return placesFor(instants, least+1, most)
		}
	}
	return least
}

// withRoundedError returns op with the times in its error shortened.
func withRoundedError(op history.Op) history.Op {
	op.Error = rounded(op.Error)
	return op
}

// entriesIn finds which entries a message carries, in the words of the steps:
// "entry 12@1.n1" or "entries 12 to 14@1.n1", or in short "12..14"; or in the words for a
// reader's store: "append 12@1..14@2".
var entriesIn = lazyregexp.New(`\bentr(?:y|ies) (\d+)(?:@\S+)?(?: to (\d+))?|\b(\d+)\.\.(\d+)|^append (\d+)(?:@\d+)?(?:\.\.(\d+))?`)

// carried returns the first entry that a message carries, and how many; 0, 0 if
// it carries none.
func carried(text string) (first, n uint64) {
	m := entriesIn().FindStringSubmatch(text)
	if m == nil {
		return 0, 0
	}
	first, _ = strconv.ParseUint(m[1]+m[3]+m[5], 10, 64)
	last, err := strconv.ParseUint(m[2]+m[4]+m[6], 10, 64)
	if err != nil || last < first {
		return first, 1
	}
	return first, last - first + 1
}
