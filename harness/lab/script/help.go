package script

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/util/plain"
	"zeyrho/harness/util/slicesx"
)

// Verbs returns every verb of this world in alphabetical order, and those of them that a client may use.
func (w *World) Verbs() (all, requests []string) {
	requests = append([]string{"get", "read", "write", "open"}, commands()...)
	all = slices.Concat(requests, verbsOf(usage+w.recipe.Usage))
	slices.Sort(all)
	return slices.Compact(all), requests
}

// verbsOf returns the verbs of a usage's forms, in their order.
func verbsOf(usage string) (verbs []string) {
	for line := range strings.SplitSeq(usage, "\n") {
		if first, _, _ := strings.Cut(line, " "); first != "" {
			verbs = append(verbs, strings.Split(first, "|")...)
		}
	}
	return verbs
}

// commands returns the words that may follow "write NODE".
func commands() []string {
	return slicesx.Map(formsOf(usage, "write"), func(form string) string { return strings.Fields(form)[2] })
}

// everyday returns the first paragraph of the usage, whose verbs are enough for most stories.
func everyday() string {
	paragraph, _, _ := strings.Cut(usage, "\n\n")
	return paragraph
}

// help explains a verb. Without one, it explains the everyday verbs and names the others.
func (w *World) help(verb string) error {
	if verb == "" {
		all, _ := w.Verbs()
		others := slices.DeleteFunc(all, func(v string) bool { return slices.Contains(verbsOf(everyday()), v) })
		more := plain.Wrap("For finer moves, type help and one of these: "+strings.Join(others, " "), 76)
		w.Say("%s\n%s", everyday(), strings.Join(more, "\n"))
		return nil
	}

	for _, text := range []string{w.recipe.Usage, usage} {
		if entries := entriesOf(text, verb); entries != "" {
			w.Say("%s", strings.TrimSpace(entries))
			return nil
		}
	}
	if slices.Contains(commands(), verb) {
		return w.help("write")
	}
	return unknownVerb(verb)
}

// entriesOf returns each group of forms that has one for verb, with its explanation.
func entriesOf(usage, verb string) (entries string) {
	entry, isExplained := "", false
	for line := range strings.SplitSeq(usage+"\n", "\n") {
		explains := strings.HasPrefix(line, " ")
		if isExplained && !explains || line == "" {
			if len(formsOf(entry, verb)) > 0 {
				entries += entry
			}
			entry = ""
		}
		entry, isExplained = entry+line+"\n", explains
	}
	return entries
}

func unknownVerb(verb string) error {
	if strings.HasSuffix(verb, ":") {
		return fmt.Errorf("%.60q is not a client with a request. Use the form “Bob: get seat”, or “Bob: get seat at n2”", verb)
	}
	return fmt.Errorf("%.60q is not a command. Try %s, or help", verb, strings.Join(verbsOf(everyday()), ", "))
}

// misfit says how a line fails to fit a form.
type misfit struct {
	at       int      // the index of the first word that does not fit
	patterns []string // what the form allows there; none if it has ended
}

// explain puts a misfit into words.
func (s Line) explain(m misfit) string {
	word := s.Word(m.at)
	if word == "" {
		return m.patterns[0] + " is missing"
	}

	for _, pattern := range m.patterns {
		value := word
		if name, kind, isNamed := strings.Cut(pattern, "="); isNamed {
			var ok bool
			if value, ok = strings.CutPrefix(word, name+"="); !ok {
				continue
			}
			pattern = kind
		}
		if _, meaning := s.judge(value, pattern); meaning != "" {
			return fmt.Sprintf("%.60q is not %s", value, meaning)
		}
	}
	return fmt.Sprintf("unexpected %.60q", word)
}
