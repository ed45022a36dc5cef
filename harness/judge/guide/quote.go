package guide

import "strings"

// The reason of a finding may go on to quote some lines. Its first line then ends with one of these.
const (
	LastWords   = "; its last output:"
	OutputSoFar = "; so far it has printed:"
	LastAnswers = `. Each was sent PUT /kv/nobody with If-Match: "1", which changes nothing. The leader must answer 412, and the others 503. Their last answers:`
)

// WithoutQuote returns a reason without the lines that it quotes, and without their introduction.
func WithoutQuote(reason string) string {
	first, _, _ := strings.Cut(reason, "\n")
	for _, introduction := range []string{LastWords, OutputSoFar, LastAnswers} {
		first = strings.TrimSuffix(first, introduction)
	}
	return first
}
