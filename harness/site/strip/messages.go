package strip

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/lab/story/diagram"
	"zeyrho/harness/site/svg"
	"zeyrho/harness/util/plain"
)

// drawMessages draws what a sender says. The same words to several receivers share a tag.
func (c placedFrame) drawMessages(b *strings.Builder, sender string, y float64) float64 {
	var said []diagram.Message // without their receivers
	receivers := map[diagram.Message][]string{}
	for _, m := range c.Messages {
		if m.From != sender {
			continue
		}
		words := diagram.Message{Text: m.Text, Fate: m.Fate}
		if receivers[words] == nil {
			said = append(said, words)
		}
		if !slices.Contains(receivers[words], m.To) {
			receivers[words] = append(receivers[words], m.To)
		}
	}

	for _, m := range said {
		class, head := "says", fmt.Sprintf("%s to %s", sender, strings.Join(receivers[m], ", "))
		for _, to := range receivers[m] {
			c.sent[diagram.Message{From: sender, To: to, Text: m.Text, Fate: m.Fate}] = y + tagHeight/2 - 2
		}
		if m.Fate != "" {
			head = fmt.Sprintf("%s (%s)", head, m.Fate)
		}
		if !travels(m) {
			class += " waiting"
		}
		y = c.drawSpeech(b, class, fmt.Sprintf("%s: “%s”", head, m.Text), y)
	}
	return y
}

func (c placedFrame) drawSpeech(b *strings.Builder, class, words string, y float64) float64 {
	lines := plain.Wrap(words, int(max(c.width, tallWidth-2*margin)-gutter)/svg.LetterWidth)
	var width float64
	for _, line := range lines {
		width = max(width, textWidth(line))
	}
	height := float64(tagHeight + (len(lines)-1)*smallLine)
	svg.Rect(b, class, c.x+gutter, y-2, width, height)
	writeLines(b, "says", c.x+gutter+5, y-3, "start", lines)
	return y + height + 6
}

func travels(m diagram.Message) bool { return m.Fate == "" || m.Fate == Arrived }

// drawArrows leads each message that travels through the gutter. The row of its receiver begins at tops[name].
func (c placedFrame) drawArrows(b *strings.Builder, tops map[string]float64) {
	edge := c.x + gutter
	for _, m := range c.Messages {
		top, isDrawn := tops[m.To]
		if !isDrawn || !travels(m) {
			continue
		}
		from, to := c.sent[m], top+boxHeight/2
		lane := c.x + 6
		if to > from {
			lane = c.x + 1
		}
		svg.Stroke(b, "message", "M%.0f %.0f H%.0f V%.0f H%.0f m-5 -4 l5 4 l-5 4", edge, from, lane, to, edge-1)
	}
}
