package main

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// withheld lists the folders that hold or quote our answers to the challenges, as the site names them.
// A class gets the download, so it lacks those folders, as a handout does.
var withheld = []string{"source/solutions/challenges", "source/harness/judge/mistakes"}

func isWithheld(name string) bool {
	return slices.ContainsFunc(withheld, func(folder string) bool {
		return name == folder+".md" || strings.HasPrefix(name, folder+"/")
	})
}

// Both match a link that names a file.
var (
	markdownLink = regexp.MustCompile(`(?:\[([^\[\]]*))?\]\(([^)\s#:]+)(#[^)\s]*)?\)`) // without its text, if that is a picture
	htmlLink     = regexp.MustCompile(`(?s)<a href="([^"#:]+\.md)(#[^"]*)?"([^>]*)>(.*?)</a>`)
)

func htmlName(name string) string { return strings.TrimSuffix(name, ".md") + ".html" }

// toRoot returns the path from a page to the top of the folder, with its last slash.
func toRoot(name string) string { return strings.Repeat("../", strings.Count(name, "/")) }

// relinkHTML makes the links of a rendered page lead to rendered pages.
func relinkHTML(name, page string) string {
	return htmlLink.ReplaceAllStringFunc(page, func(link string) string {
		m := htmlLink.FindStringSubmatch(link)
		target, anchor, attributes, text := m[1], m[2], m[3], m[4]
		if isWithheld(path.Join(path.Dir(name), target)) {
			return text
		}
		return `<a href="` + htmlName(target) + anchor + `"` + attributes + ">" + text + "</a>"
	})
}

// relinkMarkdown makes those links of a document that leave docs lead to the pages of their targets.
func (c course) relinkMarkdown(name, document string) string {
	return markdownLink.ReplaceAllStringFunc(document, func(link string) string {
		m := markdownLink.FindStringSubmatch(link)
		text, target, anchor := m[1], m[2], m[3]
		page := strings.ReplaceAll(path.Join("source", "docs", path.Dir(name), target)+".md", "/.", "/_")
		if _, err := fs.Stat(c.site, page); err != nil { // the target is in docs, or this is code that looks like a link
			return link
		}
		if isWithheld(page) {
			return text
		}
		return link[:strings.LastIndex(link, "](")] + "](" + toRoot(name) + htmlName(page) + anchor + ")"
	})
}
