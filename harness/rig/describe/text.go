package describe

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/util/plain"
)

// Word quotes word for a shell, if it needs quoting.
func Word(word string) string {
	if plain.Printable(word) != word {
		escaped := strconv.Quote(word)
		return "$'" + strings.ReplaceAll(escaped[1:len(escaped)-1], "'", `\'`) + "'"
	}
	if word != "" && strings.Trim(word, plainly) == "" {
		return word
	}
	return Quoted(word)
}

// Quoted puts word in a shell's single quotes.
func Quoted(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// plainly holds the characters that have no special meaning in a shell.
const plainly = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./:=,+@%"

// WrapFirst wraps the first line of text and leaves the others as they are.
func WrapFirst(text string, width int) []string {
	told, quoted, _ := strings.Cut(text, "\n")
	lines := plain.Wrap(told, width)
	if quoted != "" {
		lines = append(lines, strings.Split(quoted, "\n")...)
	}
	return lines
}

// Unpadded replaces the padding that makes a client's value long with an ellipsis.
func Unpadded(text string) string { return padding.ReplaceAllString(text, "…") }

var padding = regexp.MustCompile(`[+.]{20,}…?`)

// FoldRepeats replaces each long run of steps that only repeat recent ones, as heartbeats and retries do, with a note.
// A short run stays, because the same request may get another answer.
func FoldRepeats[T any](steps []T, same func(a, b T) bool, note func(first T, text string) T) (kept []T) {
	const recent, short = 8, 3
	isNew := func(step T) bool {
		return !slices.ContainsFunc(kept[max(0, len(kept)-recent):], func(earlier T) bool { return same(earlier, step) })
	}
	for len(steps) > 0 {
		run := slices.IndexFunc(steps, isNew)
		if run < 0 {
			run = len(steps)
		}
		if run > short {
			kept = append(kept, note(steps[0], fmt.Sprintf("… %d more like these", run)))
		} else {
			run = max(run, 1)
			kept = append(kept, steps[:run]...)
		}
		steps = steps[run:]
	}
	return kept
}

// Plural formats a number of things: 1 key, 2 keys.
func Plural(n int, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return fmt.Sprintf("%d %ss", n, thing)
}

// Conclusion begins the last line of a narrative, which says what went wrong.
const Conclusion = "=> "
