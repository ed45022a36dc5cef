package main

import "regexp"

// smallStore is the download's folder with our Python stages, which dist.sh fills.
const smallStore = "small-store"

// onTheRoute matches the names of the chapters and of the steps' pages.
var onTheRoute = regexp.MustCompile(`^(\d\d-[^/]+|members|source/steps/[^/]+/README\.md)\.md$`)

// spellings turns a clone's commands into the download's.
var spellings = []struct {
	clone    *regexp.Regexp
	download string
}{
	{regexp.MustCompile(`go run \./solutions/from-scratch/(\d\d)`), "python3 " + smallStore + "/$1/main.py"},
	{regexp.MustCompile(`MINE=solutions/from-scratch/`), "MINE=" + smallStore + "/"},
	{regexp.MustCompile(`go run -C \.\./mine \.`), "sh start.sh"},
	{regexp.MustCompile(`(?m)^go build -o /tmp/zeyrho/0\d-[a-z]+ .*\n`), ""},
	{regexp.MustCompile(`(?:go run \./steps|/tmp/zeyrho)/0(\d)-[a-z]+`), "./zeyrho run $1"},
	{regexp.MustCompile(`make ((?:run|fresh|problems)-)`), "./zeyrho $1"},
}

// respell returns a page with the download's commands, if it is a chapter or a step's page.
func respell(name, text string) string {
	if !onTheRoute.MatchString(name) {
		return text
	}
	for _, s := range spellings {
		text = s.clone.ReplaceAllString(text, s.download)
	}
	return text
}
