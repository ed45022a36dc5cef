package exercise

import (
	"path/filepath"
	"regexp"
	"strings"

	"zeyrho/steps/support/saved"
)

// Hints returns an exercise's hints, smallest first. They come from the folds on its page or,
// without a page, from what the zoo knows about the bug.
func (e Exercise) Hints(root string) (hints []string, err error) {
	if e.Dir == "" {
		return e.huntHints(), nil
	}
	text, err := saved.ReadFile(filepath.Join(root, "exercises", e.Dir, "README.md"))
	for _, m := range hint.FindAllStringSubmatch(string(text), -1) {
		hints = append(hints, strings.TrimSpace(m[1]))
	}
	return hints, err
}

var hint = regexp.MustCompile(`(?s)<summary>Hint.*?</summary>(.*?)</details>`)

var (
	mistake      = regexp.MustCompile(`(?m)^- \*.*(\n  .*)*`)
	link         = regexp.MustCompile(` ?\(\[[^\]]*\]\([^)]*\)\)`)
	conversation = regexp.MustCompile(`^TestConversations/(\d+[a-z]?)_`)
)

// Mistakes returns the wrong answers that a test is known to catch. They are the items on the
// solution's page that name the test, or its conversation (“conversation 12b”).
func (e Exercise) Mistakes(root, test string) (known []string) {
	top, _, _ := strings.Cut(test, "/")
	names := "`(" + regexp.QuoteMeta(top) + "|" + regexp.QuoteMeta(test) + ")`"
	if m := conversation.FindStringSubmatch(test); m != nil {
		names = `[Cc]onversation\s+` + m[1] + `\b`
	}
	named := regexp.MustCompile(names)
	page, _ := saved.ReadFile(filepath.Join(root, "solutions", e.Dir, "README.md")) // a hunt may have none
	for _, item := range mistake.FindAllString(string(page), -1) {
		if named.MatchString(item) {
			known = append(known, link.ReplaceAllString(item, ""))
		}
	}
	return known
}
