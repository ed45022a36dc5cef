package play

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/storyrun"
	"zeyrho/harness/site/strip"
	"zeyrho/harness/util/plain"
	"zeyrho/harness/zoo"
)

// The lines by which package site finds its way in the still form.
const (
	LegendMark   = "<sub>In the pictures: "
	LitMark      = "// ▲ " // begins the values below the lit line
	LitSuffix    = " // ◀" // ends a lit line that has no values
	QuestionMark = "**Predict:** "
	RuleMark     = "**The rule that is gone:** "
	Fold         = `<details markdown="1"><summary>The answers: without the rule, and with it</summary>`
	WithoutMark  = "**Without the rule**"
	WithMark     = "**With the rule**"
	EndingsHead  = "| without the rule | with the rule |"
)

// Still is a play that needs no script.
type Still struct {
	Markdown []string
	Pictures map[string][]byte // by their paths from the root
}

// act is the frames before the question, or those of one run after it.
type act struct {
	shots []shot
	mark  string
}

// Still plays p, and writes it down for the page with that path from the root.
func (p Play) Still(ctx context.Context, root, page string) (Still, error) {
	with, err := p.record(ctx, root, slices.Concat(p.Frames, p.With), nil)
	if err != nil {
		return Still{}, err
	}
	opening, err := with.shoot(p, p.Frames, 0)
	if err != nil {
		return Still{}, err
	}
	w := writer{Pictures: map[string][]byte{}, root: root, page: page, rule: with.About.Rule, listed: map[string]bool{}}
	acts := []act{{shots: opening}}
	if p.hasRule() {
		if acts, w.endings, err = p.playBothWays(ctx, with, opening); err != nil {
			return Still{}, err
		}
	}
	err = w.write(p, acts)
	return w.Still, err
}

// playBothWays returns the three acts of a play about a rule, and how its two runs end.
func (p Play) playBothWays(ctx context.Context, with *recording, opening []shot) (acts []act, rows []string, err error) {
	removal, err := zoo.Read(filepath.Join(with.root, with.About.Without))
	if err != nil {
		return nil, nil, err
	}
	without, err := p.record(ctx, with.root, p.Without, removal.Edits)
	if err != nil {
		return nil, nil, fmt.Errorf("without the rule: %w", err)
	}
	question := opening[len(opening)-1].at
	fork, err := without.follow(with.Events[:question+1])
	if err != nil {
		return nil, nil, err
	}

	broken, err := without.shoot(p, p.Without, fork)
	if err != nil {
		return nil, nil, fmt.Errorf("without the rule: %w", err)
	}
	if !slices.ContainsFunc(broken, func(s shot) bool { return s.listing != nil && s.listing.isChanged() }) {
		return nil, nil, fmt.Errorf("no frame without the rule shows it struck out: list %s", removal.Edits[0].In)
	}
	kept, err := with.shoot(p, p.With, question)
	if err != nil {
		return nil, nil, fmt.Errorf("with the rule: %w", err)
	}
	rows, err = endings(without, with)
	return []act{{shots: opening}, {broken, WithoutMark}, {kept, WithMark}}, rows, err
}

// follow checks that r begins with the same pictures as some events of another run. It returns the index of the last.
func (r *recording) follow(events []storyrun.Event) (int, error) {
	pictures := storyrun.Only(events, storyrun.Picture)
	for i, e := range r.Events {
		if e.Kind != storyrun.Picture {
			continue
		}
		if !reflect.DeepEqual(e.State, pictures[0].State) {
			break
		}
		if pictures = pictures[1:]; len(pictures) == 0 {
			return i, nil
		}
	}
	return 0, errors.New("the run without the rule differs before the question: ask earlier")
}

type writer struct {
	Still
	root, page string
	rule       string
	endings    []string
	frames     int             // how many have been written
	listed     map[string]bool // the functions that those frames list
}

// paragraph adds lines, and an empty one before them.
func (w *writer) paragraph(lines ...string) { w.Markdown = append(append(w.Markdown, ""), lines...) }

// linkTo returns the way from the page to a file, whose path begins at the root.
func (w *writer) linkTo(file string) string {
	link, _ := filepath.Rel(path.Dir(w.page), file) // both are relative
	return link
}

func (w *writer) write(p Play, acts []act) error {
	strips, err := stripsOf(acts)
	if err != nil {
		return err
	}
	pictures, legend := strip.DrawApart(strips)
	if legend != "" {
		w.paragraph(LegendMark + legend + "</sub>")
	}
	for _, a := range acts {
		if a.mark == WithoutMark {
			w.paragraph(Fold)
		}
		if a.mark != "" {
			w.paragraph(a.mark)
		}
		for j, s := range a.shots {
			file := fmt.Sprintf("docs/assets/play-%s-%d.svg", p.name, w.frames+1)
			w.Pictures[file] = []byte(pictures[w.frames])
			w.paragraph(fmt.Sprintf("![%s](%s)", s.drawn.Caption, w.linkTo(file)))
			w.writeFrame(s)
			if a.mark == WithoutMark && j == 0 { // any earlier, it would answer the question
				w.paragraph(RuleMark + w.rule)
			}
		}
	}
	if p.hasRule() {
		w.writeEndings(p.Ending)
	}
	w.paragraph()
	return nil
}

func (w *writer) writeCaption(headline, caption string) {
	w.frames++
	w.paragraph(strings.TrimSpace(fmt.Sprintf("**%d. %s** %s", w.frames, headline, plain.OneLine(caption))))
}

func (w *writer) writeFrame(s shot) {
	w.writeCaption(s.Headline, s.Caption)
	if s.listing != nil {
		if w.listed[s.Function] && len(s.Keep) == 0 {
			s.listing.keepAroundMark()
		}
		w.listed[s.Function] = true
		file := strings.TrimPrefix(s.listing.file, w.root+"/")
		w.paragraph(s.listing.markdown()...)
		w.paragraph(fmt.Sprintf("<sup>[%s](%s)</sup>", file, w.linkTo(file)))
	}
	if s.Ask != "" {
		w.paragraph(QuestionMark + plain.OneLine(s.Ask))
	}
}

func (w *writer) writeEndings(caption string) {
	w.writeCaption("Both endings.", caption)
	w.paragraph(EndingsHead, "|---|---|")
	w.Markdown = append(w.Markdown, w.endings...)
	w.paragraph("</details>")
}

// stripsOf returns a strip for each act. All have the same columns.
func stripsOf(acts []act) ([]strip.Strip, error) {
	var frames []strip.Frame
	for _, a := range acts {
		for _, s := range a.shots {
			frames = append(frames, s.drawn)
		}
	}
	labels := strip.Condense(frames)
	if len(labels) > strip.MaxColumns {
		return nil, fmt.Errorf("a phone has room for %d entries, and not for %v: choose a shorter story", strip.MaxColumns, labels)
	}

	var strips []strip.Strip
	for _, a := range acts {
		s := strip.Strip{From: 1, Labels: labels, Frames: frames[:len(a.shots)]}
		frames = frames[len(a.shots):]
		if a.mark != "" {
			s.Before = &strips[0].Frames[len(strips[0].Frames)-1]
		}
		strips = append(strips, s)
	}
	return strips, nil
}
