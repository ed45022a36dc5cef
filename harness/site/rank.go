package site

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// The pages of the course's two routes.
var (
	chapterPage = regexp.MustCompile(`^((01|0[3-8])-[^/]+|02-concurrency|members|sharding|two-phase-commit|real-systems|without-a-leader|last-page)\.html$`)
	stepPage    = regexp.MustCompile(`^source/steps/(\d\d-[^/]+/)?([^/]+/README|[^/]+)\.md\.html$`)
	buildPage   = regexp.MustCompile(`^from-scratch/(index|members|shards|\d\d-[^/]+)\.html$`)

	// stepNumber matches the README of a step, with its number as make spells it.
	stepNumber = regexp.MustCompile(`^source/steps/0(\d)-[^/]+/README\.md\.html$`)
)

// How much more a hit counts on these pages than elsewhere.
const (
	chapterBoost = 6
	routeBoost   = 2
)

// keywords lists the words for which a page must come first, although others have them in a heading.
var keywords = map[string][]string{
	"from-scratch/index.html": {"install", "setup", "Windows", "WSL2", "macOS"},
	"02-concurrency.html":     {"linearisability", "linearisable"},
	"08-transactions.html":    {"serialisability", "serialisable"},
	"03-server.html":          {"idempotent", "idempotency"},
	"04-journal.html":         {"WAL", "fsync"},
	"05-replication.html":     {"quorum"},
	"07-failover.html":        {"Raft", "election", "ReadIndex"},
	"two-phase-commit.html":   {"2PC", "distributed"},
	"last-page.html":          {"distributed"},
	"index.html":              {"distributed", "systems"},
	"without-a-leader.html":   {"CRDT"},
	"workshop.html":           {"slides", "cheat", "sheet"},
	"grading.html":            {"grade", "marks"},

	"stuck.html#an-experiment-goes-differently":              {"undo", "changes"},
	"flags-and-routes.html#refusals":                         {"redirect", "307"},
	"harness.html#playing-with-it":                           {"rerun"},
	"07-failover.html#committing-entries-from-earlier-terms": {"figure", "8"},
}

// rank moves an entry of the search index up: chapters and the glossary first, then the steps and the
// Build pages. The theme in Debian 12 ignores a boost, but all releases put a hit in a tag first.
func rank(entry map[string]any, location string) {
	page, anchor, _ := strings.Cut(location, "#")
	tags := keywords[location]
	switch {
	case chapterPage.MatchString(page):
		entry["boost"] = chapterBoost
	case stepPage.MatchString(page), buildPage.MatchString(page):
		entry["boost"] = routeBoost
	case page == "glossary.html" && anchor != "":
		title, _ := entry["title"].(string)
		tags = glossaryTags(title)
	case page == "stuck.html" && anchor != "":
		tags = slices.Concat(tags, messageTags(fmt.Sprint(entry["title"], " ", entry["text"])))
	}
	if m := stepNumber.FindStringSubmatch(location); m != nil {
		tags = []string{m[1]} // for "make run-5" and "step 5"
	}
	if len(tags) > 0 {
		entry["tags"] = tags
	}
}

var (
	quotation = regexp.MustCompile(`“[^”]+”`)
	letters   = regexp.MustCompile(`[a-z]+`)
)

// messageTags returns a tag such as command_not_found for each message of several words that a text quotes. It leaves
// out numbers, which vary. docs/assets/search.js adds the tag to a query that contains those words.
func messageTags(text string) (tags []string) {
	for _, message := range quotation.FindAllString(strings.ToLower(text), -1) {
		if words := letters.FindAllString(message, -1); len(words) > 1 {
			tags = append(tags, strings.Join(words, "_"))
		}
	}
	return tags
}

// glossaryTags returns the words of an entry's heading, except a page's keywords and those that begin
// the titles of pages: whoever asks for "exercise 4.2" knows what an exercise is.
func glossaryTags(heading string) []string {
	words := strings.FieldsFunc(strings.ToLower(heading), func(r rune) bool { return strings.ContainsRune(" ,-", r) })
	taken := []string{"chapter", "step", "steps", "stage", "exercise"}
	for _, ofPage := range keywords {
		for _, word := range ofPage {
			taken = append(taken, strings.ToLower(word))
		}
	}
	return slices.DeleteFunc(words, func(word string) bool { return slices.Contains(taken, word) })
}
