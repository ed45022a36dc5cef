package site

import (
	"cmp"
	"fmt"
	"html"
	"regexp"
	"strings"

	"zeyrho/harness/site/play"
)

// These match a play in its still form, and its parts; see package play.
var (
	stillPlay    = regexp.MustCompile(`(?s)<!-- play: \S+ -->\n(.*?)<!-- /play -->`)
	stillPart    = regexp.MustCompile("(?ms)^```.*?^```$|^\\S.*?$(?:\n\\S.*?$)*") // a listing, or a paragraph
	stillPicture = regexp.MustCompile(`^!\[(.*)\]\((\S+)\)$`)
	stillCaption = regexp.MustCompile(`^\*\*\d+\. .*?\*\*`)
	stillOrigin  = regexp.MustCompile(`^<sup>\[[^\]]+\]\(([^)#]+)\)</sup>$`) // the link below a listing
	pictureSize  = regexp.MustCompile(`width="[\d.]+" height="[\d.]+"`)
)

// frame is a frame of a play, as Markdown and HTML.
type frame struct {
	run     string // "without" or "with" the rule, "endings", or empty
	words   string
	picture string
	listing string
}

// playReader gathers the frames of one play.
type playReader struct {
	site *Site
	page string

	frames  []*frame
	legend  string
	run     string
	listing []string // a listing whose file is not known yet
	picture string   // a picture whose caption is still to come
}

// layOutPlays puts each frame of a page's plays next to its words. docs/assets/play.js then shows one at a time.
func (s *Site) layOutPlays(page, text string) string {
	return stillPlay.ReplaceAllStringFunc(text, func(still string) string {
		r := playReader{site: s, page: page}
		for _, part := range stillPart.FindAllString(stillPlay.FindStringSubmatch(still)[1], -1) {
			if !r.read(part) {
				return still // make refresh has not run, and the still form has the whole lesson
			}
		}
		return r.markup()
	})
}

// read takes in a paragraph or a listing. It reports whether that can stand where it does.
func (r *playReader) read(part string) (ok bool) {
	picture := stillPicture.FindStringSubmatch(part)
	switch {
	case part == play.Fold, part == "</details>":
	case part == play.WithoutMark:
		r.run = "without"
	case part == play.WithMark:
		r.run = "with"
	case strings.HasPrefix(part, play.LegendMark):
		r.legend = strings.TrimSuffix(strings.TrimPrefix(part, "<sub>"), "</sub>")
	case picture != nil:
		r.picture, ok = r.image(picture[1], picture[2])
		return ok
	case stillCaption.MatchString(part):
		r.frames = append(r.frames, &frame{run: r.run, words: part, picture: r.picture})
		r.picture = ""
	case len(r.frames) == 0:
		return false
	default:
		r.addTo(r.frames[len(r.frames)-1], part)
	}
	return true
}

func (r *playReader) addTo(f *frame, part string) {
	switch file := stillOrigin.FindStringSubmatch(part); {
	case strings.HasPrefix(part, "```"):
		r.listing = strings.Split(part, "\n")
	case file != nil:
		code := readListing(r.listing)
		f.listing = strings.Join(r.site.caption(r.page, linkedFile(r.page, file[1]), code.original()), "\n") + "\n" + code.html()
	case strings.HasPrefix(part, play.EndingsHead):
		f.run, f.picture = "endings", r.ending("without", 1, part)+"\n"+r.ending("with", 2, part)
	case strings.HasPrefix(part, play.RuleMark):
		f.words += "\n\n" + division("rule", part)
	case strings.HasPrefix(part, play.QuestionMark):
		f.words += "\n\n" + division("question", part)
	}
}

// image returns the element for a frame's picture. Its size keeps the page from jumping while it loads.
func (r *playReader) image(title, link string) (element string, ok bool) {
	text, err := r.site.read(linkedFile(r.page, link))
	size := pictureSize.FindString(text)
	address := strings.Trim(r.site.link(r.page, "]("+link+")"), "]()")
	return fmt.Sprintf(`<p class="picture"><img src="%s" alt="%s" %s></p>`, html.EscapeString(address), html.EscapeString(title), size), err == nil
}

var labels = map[string]string{"without": "Without the rule", "with": "With the rule"}

func label(run string) string { return `<p class="label">` + labels[run] + "</p>\n\n" }

// ending returns the last picture of a run, and that column of the table of endings.
func (r *playReader) ending(run string, column int, table string) string {
	var picture string
	for _, f := range r.frames {
		if f.run == run {
			picture = cmp.Or(f.picture, picture)
		}
	}
	text := label(run)
	for _, row := range strings.Split(table, "\n")[2:] {
		text += strings.TrimSuffix(strings.Split(" "+row, " | ")[column], " |") + "\n\n"
	}
	return division("ending "+run, text+picture)
}

func (r *playReader) markup() string {
	var shown, folded string
	for _, f := range r.frames {
		if labels[f.run] != "" {
			f.words = label(f.run) + f.words
		}
		text := division(strings.TrimSpace("frame "+f.run), division("words", f.words)+"\n"+f.picture+"\n"+f.listing) + "\n"
		if f.run == "" {
			shown += text
		} else {
			folded += text
		}
	}
	if folded != "" {
		shown += play.Fold + "\n\n" + folded + "</details>\n\n"
	}
	if r.legend != "" {
		shown = `<p class="legend">` + html.EscapeString(r.legend) + "</p>\n\n" + shown
	}
	return division("play", shown)
}
