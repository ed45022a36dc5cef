package material

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/yuin/goldmark"
)

var refresh = flag.Bool("refresh", false, "copy the projector's questions and pictures from the chapters")

var (
	answerFold     = regexp.MustCompile(`(?s)<details.*?</details>`)
	comment        = regexp.MustCompile(`(?s)<!--.*?-->`)
	questionNumber = regexp.MustCompile(`\*\*\d\.\*\*`)
	pictureLine    = regexp.MustCompile(`(?m)^!\[.*\]\(assets/(.*)\.svg\)$`)
)

func TestTheProjectorQuotesTheChapters(t *testing.T) {
	page := contents(t, projector)
	have := matches(t, `(?s)(<div id="quotes">.*?</div>)`, page)[0]
	want := "<div id=\"quotes\">\n" + strings.Join(quotes(t), "") + "</div>"
	if *refresh {
		require.NoError(t, os.WriteFile(projector, []byte(strings.Replace(page, have, want, 1)), 0o644))
		return
	}
	if diff := cmp.Diff(strings.Split(have, "\n"), strings.Split(want, "\n")); diff != "" {
		t.Errorf("The projector (-) differs from the chapters (+):\n%s\nType this, and see that the slides still fit:\n"+
			"FULL=1 go test ./exercises/internal/material -run 'QuotesTheChapters|EverySlideFits' -refresh", diff)
	}
}

func TestEveryPlanShowsAPictureAndAsksAQuestion(t *testing.T) {
	for _, p := range plans(t) {
		assert.True(t, slices.ContainsFunc(p.slides(), func(s slide) bool { return s.Picture != "" }), "%s shows no picture", p.Name)
		assert.True(t, slices.ContainsFunc(p.slides(), func(s slide) bool { return s.Predict != "" }), "%s asks no question", p.Name)
	}
}

// quotes returns a template for every question and picture that a slide names, sorted by name.
func quotes(t *testing.T) (templates []string) {
	add := func(kind, name, markdown string) {
		var html strings.Builder
		require.NoError(t, goldmark.Convert([]byte(markdown), &html))
		require.NotContains(t, html.String(), "<a ", "%s: a link to a page cannot work both in a clone and on the site", name)
		line := strings.Join(strings.Fields(html.String()), " ")
		templates = append(templates, fmt.Sprintf("<template data-%s=%q>%s</template>\n", kind, name, line))
	}
	pictures := chapterPictures(t)
	for _, p := range plans(t) {
		for _, s := range p.slides() {
			if s.Picture != "" {
				require.NotEmpty(t, pictures[s.Picture], "no chapter shows the picture %s", s.Picture)
				add("picture", s.Picture, pictures[s.Picture])
			}
			if s.Predict == "" {
				continue
			}
			text := question(t, s.Predict)
			add("question", s.Predict, pictureLine.ReplaceAllString(text, ""))
			if picture := pictureLine.FindString(text); picture != "" {
				add("picture", s.Predict, picture)
			}
		}
	}
	slices.Sort(templates)
	return slices.Compact(templates)
}

// chapterPictures returns the line of Markdown that shows each of the chapters' pictures, by its name.
func chapterPictures(t *testing.T) map[string]string {
	chapters, err := filepath.Glob(repository + "/docs/0*.md")
	require.NoError(t, err)
	pictures := map[string]string{}
	for _, chapter := range chapters {
		for _, m := range pictureLine.FindAllStringSubmatch(contents(t, chapter), -1) {
			pictures[m[1]] = m[0]
		}
	}
	return pictures
}

// question returns the Markdown of a Predict question such as "05-replication 2", without its number
// and its answer.
func question(t *testing.T, name string) string {
	chapter, number, _ := strings.Cut(name, " ")
	n, err := strconv.Atoi(number)
	require.NoError(t, err, name)
	section := matches(t, `(?s)\n## Predict\n(.*?)\n## `, contents(t, repository+"/docs/"+chapter+".md"))[0]
	questions := answerFold.Split(comment.ReplaceAllString(section, ""), -1)
	questions = questions[:len(questions)-1] // what follows the last answer is not a question
	require.True(t, 1 <= n && n <= len(questions), "%s has no question %d", chapter, n)
	parts := questionNumber.Split(questions[n-1], 2) // an introduction may come before the number
	return strings.TrimSpace(parts[len(parts)-1])
}
