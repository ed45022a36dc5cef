package clustersim

import (
	"fmt"
	"slices"
	"strings"

	"zeyrho/harness/matrix/driverout"
	"zeyrho/harness/rig/feature"
)

// Scenario is a question put to a step in this world.
type Scenario struct {
	Name     string
	Question string
	// Broken maps each column in which a promise is broken to the checker that must notice. In all
	// other columns, every promise must hold.
	Broken  map[string]string
	Fixed   map[string]string // maps each broken column to the column that fixes it
	Why     string            // what the failure means, in a sentence
	Refuses bool              // the store may be unavailable in steps where nobody replaces a leader
	Stress  bool              // not part of the matrix, but for those who have time
	Judges  []string          // names of checkers; see world.checkers
	Elected []string          // further promises, judged only where the nodes elect
	Needs   []string          // events that must occur in at least one of the seeds
	Quick   int               // the fewest seeds in a quick run: where everything is drawn, more seeds see more
	Client  func(*Client)     // the clients' program; if nil, their operations are drawn

	// KeepGoing lets a run go on after a broken invariant, which is only noted. An invariant usually
	// breaks long before a client notices; this shows what the client would suffer.
	KeepGoing bool

	columns   []string
	alsoNeeds map[string][]string // further Needs, by column
	generate  func(*generator)
}

// CheckerNames returns the names of all promises that are judged in a column.
func (s Scenario) CheckerNames(column string) []string {
	if feature.Failover.In(column) {
		return slices.Concat(s.Judges, s.Elected)
	}
	return s.Judges
}

// needs returns all events that must occur in a column.
func (s Scenario) needs(column string) []string { return slices.Concat(s.Needs, s.alsoNeeds[column]) }

// inColumns returns a value for Scenario.alsoNeeds.
func inColumns(columns []string, needs ...string) map[string][]string {
	byColumn := map[string][]string{}
	for _, column := range columns {
		byColumn[column] = needs
	}
	return byColumn
}

// electing are the columns in which the nodes vote for their leader.
var electing = feature.Without(feature.ControlPlane, feature.Failover.Columns())

// Summary returns what package matrix needs to know about s.
func (s Scenario) Summary() driverout.Scenario {
	summary := driverout.Scenario{Name: s.Name, Asks: s.Question, Refuses: s.Refuses, Why: s.Why}
	for _, column := range s.columns {
		summary.Cells = append(summary.Cells, driverout.Cell{
			Column: column, Checkers: s.CheckerNames(column), Broken: s.Broken[column], FixedBy: s.Fixed[column],
		})
	}
	return summary
}

// Columns returns the steps that the question is put to.
func (s Scenario) Columns() []string { return s.columns }

// Scenarios returns all the scenarios.
func Scenarios() []Scenario {
	all := slices.Concat(plainScenarios, diskScenarios, leaderScenarios, splitVoteScenarios, plainRaftScenarios, figure8Scenarios(), memberScenarios, stageScenarios, costScenarios, everydayScenarios(), transactionScenarios(), triggerScenarios(), clockScenarios, operatorScenarios, backupScenarios, stressScenarios)
	columns := Columns()
	for i := range all {
		if all[i].columns == nil {
			all[i].columns = columns
		}
	}
	return all
}

// Find returns the scenario with the given name.
func Find(name string) (Scenario, error) {
	var names []string
	for _, s := range Scenarios() {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return Scenario{}, fmt.Errorf("sim: no scenario %q; there are %s", name, strings.Join(names, ", "))
}

// Draw draws the plan of a scenario against a column.
func (s Scenario) Draw(column string, seed uint64) (Plan, error) {
	if !slices.Contains(s.columns, column) {
		return Plan{}, fmt.Errorf("sim: %s does not apply to step %s", s.Name, column)
	}
	g := newGenerator(s.Name, column, seed)
	g.KeepGoing, g.needs = s.KeepGoing, s.needs(column)
	if s.generate != nil { // otherwise nothing goes wrong
		s.generate(g)
	}
	if s.hasSmallLimits(column) {
		g.smallLimits()
	}
	return g.done(), nil
}

// later maps steps 05 and 06, which need a person, to the step in which the nodes do that job.
var later = map[string]string{"05": "07", "06": "07"}

// standardCheckers lists the promises of a scenario in which no acknowledged write may be lost.
var standardCheckers = strings.Fields("empty undisturbed linearizability durability versions once session liveness replicas convergence")

// standardExcept returns standardCheckers without the named checkers.
func standardExcept(names ...string) []string {
	return slices.DeleteFunc(slices.Clone(standardCheckers), func(s string) bool { return slices.Contains(names, s) })
}
