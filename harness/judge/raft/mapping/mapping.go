// Package mapping translates between the names and numbering that a reader's Raft uses and those of the pages.
//
// A Map holds the answer. It translates paths and JSON between the store's form and that of the pages
// (translate.go), at the boundary of HTTP (http.go), so the rest of the judge knows only the pages' form.
// Samples infers a Map from the messages that a cluster has sent (infer.go).
package mapping

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"zeyrho/harness/judge/raft/raftwatch"
	"zeyrho/harness/util/lazyregexp"
	"zeyrho/harness/util/slicesx"
)

// Map says how a store's messages differ from those of the pages. The zero Map says that they do not.
type Map struct {
	paths map[raftwatch.Kind]string // the store's path of each message, where it differs
	names map[field]string          // the store's name of each field, where it differs

	nodesFromZero     bool // n1 calls itself 0
	indexesFromZero   bool // an empty log ends at index -1
	emptyTermMinusOne bool // an empty log ends in term -1
}

// object names a kind of JSON object: a request, a reply or an entry.
type object string

// field is a field of an object, by its name on the pages.
type field struct {
	of   object
	name string
}

const entry object = "Entry"

// kinds holds the messages that can be mapped.
var kinds = []raftwatch.Kind{raftwatch.RequestVote, raftwatch.AppendEntries, raftwatch.InstallSnapshot, raftwatch.PreVote}

// requestOf returns the object that a message carries. A pre-vote has the fields of a RequestVote.
func requestOf(kind raftwatch.Kind) object {
	if kind == raftwatch.PreVote {
		return object(raftwatch.RequestVote)
	}
	return object(kind)
}

func replyTo(kind raftwatch.Kind) object { return requestOf(kind) + "Reply" }

// fields holds the fields that can be mapped. Within an object, a guess at an earlier field takes precedence.
var fields = slices.Concat(
	fieldsNamed("RequestVote", "LastLogTerm", "LastLogIndex", "Term", "CandidateID"),
	fieldsNamed("RequestVoteReply", "Term", "VoteGranted"),
	fieldsNamed("AppendEntries", "LeaderCommit", "PrevLogTerm", "PrevLogIndex", "Entries", "Term", "LeaderID"),
	fieldsNamed("AppendEntriesReply", "Term", "Success"),
	fieldsNamed(entry, "Term", "Index"),
	fieldsNamed("InstallSnapshot", "LastIncluded", "LastIncludedTerm", "LastIncludedIndex", "Term", "Done", "LeaderID"),
	fieldsNamed("InstallSnapshotReply", "Term", "Success"),
)

func fieldsNamed(of object, names ...string) []field {
	return slicesx.Map(names, func(name string) field { return field{of, name} })
}

func (f field) String() string { return string(f.of) + "." + f.name }

// setting returns the shortest name by which a setting can refer to f alone.
func (f field) setting() string {
	if slicesx.Count(fields, func(other field) bool { return other.name == f.name }) > 1 {
		return f.String()
	}
	return f.name
}

// offset is a setting that moves a number down by one.
type offset struct {
	name           string
	pages, lowered string // its two values
	isLowered      *bool
}

func (m *Map) offsets() []offset {
	return []offset{
		{"nodes-from", "1", "0", &m.nodesFromZero},
		{"indexes-from", "1", "0", &m.indexesFromZero},
		{"empty-term", "0", "-1", &m.emptyTermMinusOne},
	}
}

// validName matches the names and paths that a Map can hold. None of them needs quotes in a shell.
var validName = lazyregexp.New(`^[\w./-]{1,80}$`)

// Parse reads settings of the form OURS=YOURS, which commas or spaces separate. A later setting overrides an earlier one.
//
//	RequestVote=Vote           the message is POST /rpc/Vote
//	RequestVote=/raft/vote     the message is POST /raft/vote
//	Term=Term                 the field has that name in every message, reply and entry
//	RequestVoteReply.Term=Now  the field has that name in one of them
//	nodes-from=0, indexes-from=0, empty-term=-1
func Parse(text string) (Map, error) {
	m := Map{}.clone()
	for _, setting := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		ours, yours, _ := strings.Cut(setting, "=")
		if !validName().MatchString(yours) {
			return Map{}, fmt.Errorf("%q must be the judge's name, an equals sign and your name, as in PrevLogIndex=PrevIndex", setting)
		}
		if err := m.set(ours, yours); err != nil {
			return Map{}, err
		}
	}
	return m, m.checkDistinct()
}

func (m Map) clone() Map {
	paths, names := map[raftwatch.Kind]string{}, map[field]string{}
	maps.Copy(paths, m.paths)
	maps.Copy(names, m.names)
	m.paths, m.names = paths, names
	return m
}

func (m *Map) set(ours, yours string) error {
	for _, o := range m.offsets() {
		if !sameName(ours, o.name) {
			continue
		}
		if yours != o.pages && yours != o.lowered {
			return fmt.Errorf("%s is %s or %s, not %s", o.name, o.pages, o.lowered, yours)
		}
		*o.isLowered = yours == o.lowered
		return nil
	}
	for _, kind := range kinds {
		if sameName(ours, string(kind)) {
			if !strings.HasPrefix(yours, "/") {
				yours = raftwatch.Path + yours
			}
			m.setPath(kind, yours)
			return nil
		}
	}

	named := slicesx.Filter(fields, func(f field) bool { return sameName(ours, f.name) || sameName(ours, f.String()) })
	for _, f := range named {
		m.setName(f, yours)
	}
	if len(named) == 0 {
		return fmt.Errorf("the judge has nothing called %q. Its name comes first, as in PrevLogIndex=PrevIndex. Choose from %s", ours, strings.Join(settingNames(), ", "))
	}
	return nil
}

// settingNames returns everything that may stand before an equals sign, apart from the fields of single objects.
func settingNames() []string {
	all := slicesx.Map(kinds, func(kind raftwatch.Kind) string { return string(kind) })
	for _, f := range fields {
		if !slices.Contains(all, f.name) {
			all = append(all, f.name)
		}
	}
	for _, o := range new(Map).offsets() {
		all = append(all, o.name)
	}
	return all
}

func (m Map) setPath(kind raftwatch.Kind, path string) {
	m.paths[kind] = path
	if path == pagesPath(kind) {
		delete(m.paths, kind)
	}
}

func (m Map) setName(f field, name string) {
	m.names[f] = name
	if name == f.name {
		delete(m.names, f)
	}
}

// checkDistinct refuses a map that could not be read backwards.
func (m Map) checkDistinct() error {
	for i, a := range kinds {
		for _, b := range kinds[i+1:] {
			if m.path(a) == m.path(b) {
				return fmt.Errorf("%s and %s cannot both be POST %s", a, b, m.path(a))
			}
		}
	}
	for i, a := range fields {
		for _, b := range fields[i+1:] {
			if a.of == b.of && sameName(m.name(a), m.name(b)) {
				return fmt.Errorf("%v and %v cannot both be called %s", a, b, m.name(a))
			}
		}
	}
	return nil
}

// String returns the settings as Parse reads them. Equal maps give equal text.
func (m Map) String() string {
	var settings []string
	for _, o := range m.offsets() {
		if *o.isLowered {
			settings = append(settings, o.name+"="+o.lowered)
		}
	}
	for _, kind := range kinds {
		if path, mapped := m.paths[kind]; mapped {
			settings = append(settings, string(kind)+"="+shortPath(path))
		}
	}
	for _, f := range fields {
		name, mapped := m.names[f]
		setting := f.name + "=" + name
		if slices.ContainsFunc(fields, func(other field) bool { return other.name == f.name && m.names[other] != name }) {
			setting = f.String() + "=" + name
		}
		if mapped && !slices.Contains(settings, setting) {
			settings = append(settings, setting)
		}
	}
	return strings.Join(settings, ",")
}

// shortPath returns a path as a setting gives it.
func shortPath(path string) string {
	if name := strings.TrimPrefix(path, raftwatch.Path); name != "" && !strings.HasPrefix(name, "/") {
		return name
	}
	return path
}

func pagesPath(kind raftwatch.Kind) string { return raftwatch.Path + string(kind) }

// path returns the store's path for a message.
func (m Map) path(kind raftwatch.Kind) string { return cmp.Or(m.paths[kind], pagesPath(kind)) }

// Paths returns the store's paths that differ from those of the pages.
func (m Map) Paths() []string { return slices.Collect(maps.Values(m.paths)) }

// name returns the store's name for a field.
func (m Map) name(f field) string { return cmp.Or(m.names[f], f.name) }

func sameName(a, b string) bool { return raftwatch.FoldName(a) == raftwatch.FoldName(b) }
