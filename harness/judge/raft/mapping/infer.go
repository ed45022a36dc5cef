package mapping

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/lazyregexp"
	"zeyrho/harness/util/slicesx"
)

// Inference is what samples say about a store's messages.
type Inference struct {
	Map        Map              // the given map, with the changes that the samples call for
	Changes    []string         // a sentence for each change, which ends with its setting
	Doubtful   bool             // a change rests on a name that may mean something else, so the reader must check it
	Unreadable []string         // a sentence for each thing that Map still leaves unreadable
	Unseen     []raftwatch.Kind // those of Raft's three messages that were not sent
	OtherPaths []string         // requests that are none of Raft's messages
}

// Infer compares the samples with a given map. Where a name in that map fits them, it stays. For any other
// message or field it makes a guess, but only if exactly one candidate fits best.
func (s *Samples) Infer(given Map) Inference {
	s.mu.Lock()
	defer s.mu.Unlock()
	in := &inferrer{Map: given.clone(), byPath: s.byPath, offers: map[object][]string{}}
	in.inferPaths()
	for _, kind := range []raftwatch.Kind{raftwatch.RequestVote, raftwatch.AppendEntries, raftwatch.InstallSnapshot} {
		requests, replies := in.samplesOf(kind)
		if requests == nil {
			in.Unseen = append(in.Unseen, kind)
		}
		in.inferNames(requestOf(kind), requests)
		in.inferNames(replyTo(kind), replies)
		if kind == raftwatch.AppendEntries {
			in.inferNames(entry, in.entries(requests))
		}
	}
	in.inferOffsets()
	if in.Unreadable == nil {
		in.checkReadable()
	}
	return in.Inference
}

type inferrer struct {
	Inference
	byPath map[string][]Exchange
	offers map[object][]string // for each object, the settings that might supply a field which it need not have
}

func (in *inferrer) noteChange(format string, args ...any) {
	in.Changes = append(in.Changes, fmt.Sprintf(format, args...))
}

func (in *inferrer) noteUnreadable(format string, args ...any) {
	in.Unreadable = append(in.Unreadable, fmt.Sprintf(format, args...))
}

// pathGuesses holds what the last part of each message's path usually contains. An earlier guess takes precedence.
var pathGuesses = []struct {
	kind raftwatch.Kind
	like lazyregexp.Regexp
}{
	{raftwatch.PreVote, lazyregexp.New(`prevote[^/.]*$`)},
	{raftwatch.RequestVote, lazyregexp.New(`(vote|elect|ballot)[^/.]*$`)},
	{raftwatch.InstallSnapshot, lazyregexp.New(`(snap|install)[^/.]*$`)},
	{raftwatch.AppendEntries, lazyregexp.New(`(append|entr|replicat|log)[^/.]*$`)},
}

func (in *inferrer) inferPaths() {
	in.OtherPaths = slices.DeleteFunc(slices.Sorted(maps.Keys(in.byPath)), func(path string) bool {
		_, known := findKind(path, in.Map.path)
		return known
	})
	var missing []raftwatch.Kind
	for _, guess := range pathGuesses {
		if in.byPath[in.Map.path(guess.kind)] != nil {
			continue
		}
		path, found := only(in.OtherPaths, func(path string) bool { return guess.like().MatchString(raftwatch.FoldName(path)) })
		if !found {
			missing = append(missing, guess.kind)
			continue
		}
		in.Map.setPath(guess.kind, path)
		in.OtherPaths = slices.DeleteFunc(in.OtherPaths, func(other string) bool { return other == path })
		in.noteChange("POST %s looks like %s: %[2]s=%s", path, guess.kind, shortPath(path))
	}
	for _, kind := range missing {
		if len(in.OtherPaths) > 0 && (kind == raftwatch.RequestVote || kind == raftwatch.AppendEntries) {
			in.noteUnreadable("No message is called %s. Your nodes send %s.%s", kind, quoteAll(in.OtherPaths), offer(settingsFor(string(kind), in.OtherPaths)))
		}
	}
}

// only returns the one name that fits and that a Map can hold. It returns false if there are none, or several.
func only(names []string, fits func(string) bool) (string, bool) {
	names = slicesx.Filter(names, func(name string) bool { return validName().MatchString(name) && fits(name) })
	if len(names) != 1 {
		return "", false
	}
	return names[0], true
}

// maxListed is how many of a store's names a sentence lists.
const maxListed = 8

// settingsFor returns a setting for each of the store's names that a Map can hold.
func settingsFor(ours string, yours []string) []string {
	valid := slicesx.Filter(yours[:min(len(yours), maxListed)], validName().MatchString)
	return slicesx.Map(valid, func(name string) string { return ours + "=" + name })
}

// offer returns a sentence that offers settings, with a space before it, or "" if there are none.
func offer(settings []string) string {
	if settings == nil {
		return ""
	}
	return " If one of these is right, add it to MAP: " + strings.Join(settings, " or ")
}

// quoteAll lists names that a store has chosen.
func quoteAll(names []string) string {
	quoted := slicesx.Map(names[:min(len(names), maxListed)], func(name string) string { return fmt.Sprintf("%.40q", name) })
	return strings.Join(quoted, ", ")
}

// sample is a JSON object, and the node whose request it belongs to.
type sample struct {
	JSONObject
	from int
}

// samplesOf returns the requests of one kind, and their replies.
func (in *inferrer) samplesOf(kind raftwatch.Kind) (requests, replies []sample) {
	for _, e := range in.byPath[in.Map.path(kind)] {
		requests = append(requests, sample{ParseObject(e.Request), e.From})
		replies = append(replies, sample{ParseObject(e.Reply), e.From})
	}
	return requests, replies
}

// entries returns the last entry of each AppendEntries.
func (in *inferrer) entries(requests []sample) (all []sample) {
	for _, request := range requests {
		if last := in.lastEntry(request); last != nil {
			all = append(all, sample{ParseObject(last), request.from})
		}
	}
	return all
}

func (in *inferrer) lastEntry(request sample) json.RawMessage {
	var entries []json.RawMessage
	if json.Unmarshal(request.Get(in.Map.name(field{"AppendEntries", "Entries"})), &entries) != nil || len(entries) == 0 {
		return nil
	}
	return entries[len(entries)-1]
}

// Get returns the value of a field, or nil.
func (o JSONObject) Get(name string) json.RawMessage {
	if spelt := o.spelling(name); spelt != "" {
		return o[spelt]
	}
	return nil
}

// inferNames finds the store's names for the fields of one kind of object.
func (in *inferrer) inferNames(of object, samples []sample) {
	spelt := JSONObject{}
	for _, s := range samples {
		maps.Copy(spelt, s.JSONObject)
	}
	take := func(name string) bool {
		found := spelt.spelling(name)
		delete(spelt, found)
		return found != ""
	}
	missing := slicesx.Filter(fields, func(f field) bool { return f.of == of && !take(in.Map.name(f)) })
	unknown := func() []string { return slices.Sorted(maps.Keys(spelt)) }

	var unguessed []field
	for _, f := range missing {
		name, found := guessName(f, unknown(), samples)
		if !found {
			unguessed = append(unguessed, f)
			continue
		}
		take(name)
		if f.name == "VoteGranted" && sameName(name, "Success") && in.Map.names[f] == "" { // the judge reads both
			continue
		}
		in.Map.setName(f, name)
		in.Doubtful = in.Doubtful || !sameName(name, f.name) && !isPlain(f, name)
		in.noteChange("In %s, %s looks like %s: %s=%[2]s", of, name, f.name, f.setting())
	}

	for _, f := range unguessed {
		in.noteMissing(f, unknown(), samples)
	}
}

// guessName returns the name that fits f best, and reports whether there is exactly one.
func guessName(f field, names []string, samples []sample) (string, bool) {
	if name, found := only(names, func(name string) bool { return sameName(name, f.name) }); found {
		return name, true
	}
	if name, found := only(names, func(name string) bool { return looksLike(f, name, samples) && isPlain(f, name) }); found {
		return name, true
	}
	return only(names, func(name string) bool { return looksLike(f, name, samples) })
}

// noteMissing notes what follows if no name looks like f. unknown holds the object's names that are left.
// If f could be none of them, it is zero, as on the pages. But some reply must say yes.
func (in *inferrer) noteMissing(f field, unknown []string, samples []sample) {
	begins := guesses[f.name].begins
	candidates := slicesx.Filter(unknown, func(name string) bool { return hasType(samples, name, begins) })
	settings := settingsFor(f.setting(), candidates)
	switch {
	case !isNeeded(f):
		in.offers[f.of] = append(in.offers[f.of], settings...)
	case len(candidates) > 0:
		in.noteUnreadable("%s has no field %s, but it has %s.%s", f.of, f.name, quoteAll(candidates), offer(settings))
	case begins == boolean && len(unknown) > 0:
		in.noteUnreadable("%s has no field %s that is true or false, but it has %s. Add that field to your reply.", f.of, f.name, quoteAll(unknown))
	}
}

// isNeeded reports whether the judge would misread a store that has f under an unknown name. A store may
// do without the others, or raftwatch.Read notices that they are missing.
func isNeeded(f field) bool {
	switch f.of {
	case "InstallSnapshot":
		return f.name == "Term"
	case "InstallSnapshotReply":
		return false
	}
	return f.name != "LeaderID" && f.name != "Index"
}

// inferOffsets finds where the store begins to count. Without a sample that shows it, the given setting stays.
func (in *inferrer) inferOffsets() {
	votes, _ := in.samplesOf(raftwatch.RequestVote)
	if offset, consistent := senderOffset(votes, in.Map.name(field{"RequestVote", "CandidateID"})); consistent {
		in.setOffset("nodes-from", 1+offset, fmt.Sprintf("The node with ID=%d calls itself %d", votes[0].from, votes[0].from+offset))
	}

	appends, _ := in.samplesOf(raftwatch.AppendEntries)
	appends = slices.DeleteFunc(appends, func(request sample) bool { return in.lastEntry(request) == nil })
	if prev, seen := lowest(appends, in.Map.name(field{"AppendEntries", "PrevLogIndex"})); seen && (prev == 0 || prev == -1) {
		in.setOffset("indexes-from", prev+1, fmt.Sprintf("The first entry comes after index %d", prev))
	}
	if term, seen := lowest(appends, in.Map.name(field{"AppendEntries", "PrevLogTerm"})); seen && (term == 0 || term == -1) {
		in.setOffset("empty-term", term, fmt.Sprintf("An empty log ends in term %d", term))
	}
}

func (in *inferrer) setOffset(name string, value int, evidence string) {
	before := in.Map.String()
	if in.Map.set(name, fmt.Sprint(value)) == nil && in.Map.String() != before {
		in.noteChange("%s: %s=%d", evidence, name, value)
	}
}

// lowest returns the lowest number in a field, and whether any sample has the field. Where it is left out, it is zero.
func lowest(samples []sample, name string) (n int, seen bool) {
	for i, s := range samples {
		value, ok := readNumber(s.Get(name))
		seen = seen || ok
		if i == 0 || value < n {
			n = value
		}
	}
	return n, seen
}

// senderOffset reports whether a field always holds its sender's ID plus offset, which is 0 or -1.
func senderOffset(samples []sample, name string) (offset int, consistent bool) {
	offsets, seen := map[int]bool{}, false
	for _, s := range samples {
		n, ok := readNumber(s.Get(name))
		offset, seen = n-s.from, seen || ok
		offsets[offset] = true
	}
	return offset, seen && len(offsets) == 1 && (offset == 0 || offset == -1)
}

// checkReadable translates the samples, and notes the first of each kind that the judge cannot read.
func (in *inferrer) checkReadable() {
	for _, kind := range kinds {
		for _, e := range in.byPath[in.Map.path(kind)] {
			_, body := in.Map.RequestToPages(e.Path, e.Request)
			m, err := raftwatch.Read(string(kind), body)
			of := requestOf(kind)
			if err == nil && e.Reply != nil {
				of = replyTo(kind)
				_, err = m.ReadReply(in.Map.ReplyToPages(e.Path, e.Reply))
			}
			if err != nil {
				in.noteUnreadable("POST %s cannot be read as %v.%s", e.Path, err, offer(in.offers[of]))
				break
			}
		}
	}
}
