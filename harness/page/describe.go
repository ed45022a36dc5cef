package page

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"zeyrho/harness/history"
)

// most is how much of a long key, value or text is shown.
const most = 36

// show formats a key or a value, in quotes unless it is plain. A long one is
// cut short.
func show(s string) string {
	long := ""
	if len(s) > most {
		long = fmt.Sprintf("… (%d bytes)", len(s))
		s = strings.ToValidUTF8(s[:most], "")
	}
	plain := s != "" && utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool {
		return r == '"' || r == '=' || unicode.IsSpace(r) || !unicode.IsPrint(r)
	})
	if plain {
		return s + long
	}
	return strconv.Quote(s) + long
}

// timeIn matches a word that may be a duration as Go prints it. It also matches quoted strings, so
// that keys and values are passed over whole.
var timeIn = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|[\w.]*\d([mµn]?s)\b`)

// rounded shortens the times in a text: "2.120298582s" becomes "2.1 s". It keeps two significant
// digits and at least one decimal, and more if different times would otherwise look equal.
func rounded(text string) string {
	for digits := 2; ; digits++ {
		exact, clash := map[time.Duration]time.Duration{}, false
		short := timeIn.ReplaceAllStringFunc(text, func(word string) string {
			d, err := time.ParseDuration(word)
			if err != nil {
				return word
			}
			unit := timeIn.FindStringSubmatch(word)[1]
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

// asked describes what an operation asked for.
func asked(op history.Op) string {
	s := string(op.Kind) + " " + show(op.Key)
	if op.Kind == history.Put {
		s += " = " + show(op.Value)
	}
	if op.Kind == history.Txn {
		s = "txn that reads " + items(op) + " and writes " + items(history.Op{Items: op.Writes})
	}
	if op.Kind == history.Scan && op.After != "" {
		s += " after " + show(op.After)
	}
	if op.Level != "" {
		s += " (" + op.Level + ")"
	}
	switch {
	case op.If == nil:
	case *op.If == 0:
		s += " if absent"
	default:
		s += fmt.Sprintf(" if at version %d", *op.If)
	}
	return s
}

// answered describes the answer to an operation.
func answered(op history.Op) string {
	switch {
	case op.Outcome == history.Fail:
		return "refused: " + rounded(op.Error)
	case op.Outcome == history.Unknown:
		return "unknown, may have happened: " + rounded(op.Error)
	case op.Status == history.Absent:
		return "absent"
	case op.Status == history.Conflict && op.Kind == history.Txn:
		return "conflict, nothing was written"
	case op.Status == history.Conflict:
		return fmt.Sprintf("conflict, the key is at version %d", op.Version)
	case op.Kind == history.Scan:
		return items(op)
	case op.Kind == history.Get:
		return fmt.Sprintf("%s, version %d", show(op.Value), op.Version)
	}
	return fmt.Sprintf("ok, version %d", op.Version)
}

// words describes an operation and its answer.
func words(op history.Op) string {
	s := asked(op) + " → " + answered(op)
	if op.Node != "" {
		s += ", served by " + op.Node
	}
	return s
}

// entriesIn finds which entries a message carries, in the words of the steps:
// "entry 12@1.n1" or "entries 12 to 14@1.n1", or in short "12..14".
var entriesIn = regexp.MustCompile(`\bentr(?:y|ies) (\d+)(?:@\S+)?(?: to (\d+))?|\b(\d+)\.\.(\d+)`)

// carried returns the first entry that a message carries, and how many; 0, 0 if
// it carries none.
func carried(text string) (first, n uint64) {
	m := entriesIn.FindStringSubmatch(text)
	if m == nil {
		return 0, 0
	}
	first, _ = strconv.ParseUint(m[1]+m[3], 10, 64)
	last, err := strconv.ParseUint(m[2]+m[4], 10, 64)
	if err != nil || last < first {
		return first, 1
	}
	return first, last - first + 1
}

// items lists what a scan found, as much as fits.
func items(op history.Op) string {
	s := fmt.Sprintf("%d keys", len(op.Items))
	if len(op.Items) == 1 {
		s = "1 key"
	}
	if op.More {
		s += ", and there are more"
	}
	for i, it := range op.Items {
		if len(s) > 2*most {
			return s + " …"
		}
		sep := ", "
		if i == 0 {
			sep = ": "
		}
		s += fmt.Sprintf("%s%s=%s", sep, show(it.Key), show(it.Value))
		if it.Version > 0 {
			s += fmt.Sprintf("@%d", it.Version)
		}
	}
	return s
}
