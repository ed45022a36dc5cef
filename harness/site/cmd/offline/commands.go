package main

import (
	"path"
	"regexp"
	"strings"
)

// smallStore is the download's folder with our Python stages, which dist.sh fills.
const smallStore = "small-store"

// stepPage matches the name of a step's lab: its README, or a further lesson next to it. Labs are pages of the course.
var stepPage = regexp.MustCompile(`^source/steps/[^/]+/([^/]+/README|[^/]+)\.md\.md$`)

// isForReaders reports whether a file is a page of the course. Source files and recorded runs are not.
func isForReaders(name string) bool {
	if strings.HasPrefix(name, "source/") {
		return stepPage.MatchString(name)
	}
	return path.Ext(name) == ".md" || name == "projector.html" || strings.HasPrefix(name, "workshop-sheet")
}

// A passage between these two comments is about a clone, so it keeps its commands.
const (
	cloneBegins = "<!-- Clone -->"
	cloneEnds   = "<!-- /Clone -->"
)

// spellings turns a clone's commands into the download's, in this order. What the download cannot do stays as it is.
var spellings = []struct {
	clone    *regexp.Regexp
	download string
}{
	// A slide may offer both.
	{regexp.MustCompile(`"[^"]*", "or: (\./zeyrho [^"]*)"`), `"$$ $1"`},

	// The verbs.
	{regexp.MustCompile(`\bmake ((?:judge|run|fresh|problems)-|(?:doctor|help-all)\b|mark [A-Z])`), "./zeyrho $1"},
	{regexp.MustCompile(`\bmake play\b`), "./zeyrho play -open"},
	{regexp.MustCompile(`\bmake scratch IN=python\b`), "./zeyrho new python"},
	{regexp.MustCompile(`go run \./harness (try|grade|launch|view|judge|problems|mark)\b`), "./zeyrho $1"},

	// Our steps.
	{regexp.MustCompile(`(?m)^go build -o /tmp/zeyrho-\$USER/0\d-[a-z]+ .*\n`), ""},
	{regexp.MustCompile(`(?:go run \./steps|/tmp/zeyrho-\$USER)/0(\d)-[a-z]+([^a-z/])`), "./zeyrho run $1$2"},

	// Our stages and parts.
	{regexp.MustCompile(`go run \./solutions/from-scratch/(\d\d)`), "python3 " + smallStore + "/$1/main.py"},
	{regexp.MustCompile(`(MINE=|-in )solutions/from-scratch/`), "${1}" + smallStore + "/"},
	{regexp.MustCompile(`solutions/from-scratch/(\d\d) solutions/from-scratch/(\d\d) --`), smallStore + "/$1 " + smallStore + "/$2 --"},
	{regexp.MustCompile(`(?m) -- go run \.$`), " -- sh start.sh"},

	// The reader's store, which is in the current folder.
	{regexp.MustCompile("(?m)^```console\n(?:\\$ cp .*\n)?\\$ go test -C \\.\\./mine\n(?:[^`\n].*\n)*```$"), "*(This run of Go's unit tests needs a clone, so it is left out.)*"},
	{regexp.MustCompile(`go run -C \.\./mine \.`), "sh start.sh"},
	{regexp.MustCompile(`\b(python3|node) \.\./mine/`), "$1 "},
	{regexp.MustCompile(` -in \.\./mine `), " -in . "},
}

// respell returns a page with the download's commands.
func respell(name, text string) string {
	if !isForReaders(name) {
		return text
	}
	var page strings.Builder
	for text != "" {
		general, rest, _ := strings.Cut(text, cloneBegins)
		for _, s := range spellings {
			general = s.clone.ReplaceAllString(general, s.download)
		}
		var aboutAClone string
		aboutAClone, text, _ = strings.Cut(rest, cloneEnds)
		page.WriteString(general + aboutAClone)
	}
	return page.String()
}
