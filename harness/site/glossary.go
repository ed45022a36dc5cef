package site

import (
	"regexp"
	"strings"
)

// defined matches a word in bold, which may be a link.
var defined = regexp.MustCompile(`\*\*([^*]+)\*\*`)

// headEntries gives each entry of the glossary a heading with the words that it defines. The search
// finds sections, so a hit then leads to the entry itself. docs/assets/extra.css hides these headings.
func headEntries(glossary string) string {
	paragraphs := strings.Split(glossary, "\n\n")
	for i, paragraph := range paragraphs {
		if !strings.HasPrefix(paragraph, "**") {
			continue
		}
		var words []string
		for _, m := range defined.FindAllStringSubmatch(paragraph, -1) {
			word := strings.NewReplacer("[", "", "\n", " ").Replace(linked.ReplaceAllString(m[1], ""))
			words = append(words, strings.TrimSuffix(word, "."))
		}
		paragraphs[i] = "### " + strings.Join(words, ", ") + "\n\n" + paragraph
	}
	return strings.Join(paragraphs, "\n\n")
}
