// Package feature lists the columns of the matrix, and the features of the step in each.
//
// Code that treats steps differently asks for a feature, as in feature.Failover.In(column). It does
// not compare the names of columns. A new step starts as a row of the table below.
package feature

import (
	"slices"
	"strconv"
	"strings"

	"zeyrho/harness/util/slicesx"
)

// Feature is something that a step can do.
type Feature uint

// The features.
const (
	Map          Feature = 1 << iota // a map, and a shell to use it
	SharedFile                       // every client is a process that opens the same file
	Server                           // clients reach it over HTTP
	Journal                          // it writes a log to a disk, and that disk can be simulated
	Cluster                          // it is several nodes, of which one leads
	Snapshots                        // nodes keep their keys in a tree, make snapshots and cut their logs
	Learners                         // a node can join a running cluster
	Failover                         // the cluster replaces its leader without an operator
	ControlPlane                     // one more process says who leads
	Transactions                     // several keys change at once
)

// The features of each step, including those it keeps from earlier steps.
const (
	step01 = Map
	step02 = step01 | SharedFile
	step03 = step01 | Server
	step04 = step03 | Journal
	step05 = step04 | Cluster
	step06 = step05 | Snapshots | Learners
	step07 = step06 | Failover
	step08 = step07 | Transactions
)

// row describes a column.
type row struct {
	column string
	dir    string // the step's directory below steps/
	has    Feature
}

// matrix lists the columns of the matrix, from left to right.
var matrix = []row{
	{"01", "01-map", step01},
	{"02", "02-concurrency", step02},
	{"03", "03-server", step03},
	{"04", "04-journal", step04},
	{"05", "05-replication", step05},
	{"06", "06-catchup", step06},
	{"07-controlplane", "07-failover", step07 | ControlPlane},
	{"07-election", "07-failover", step07},
	{"08", "08-transactions", step08},
}

// The columns for a reader's own store, which are not in the matrix.
const (
	YourServer = "04-yours"
	YourNodes  = "07-yours"
)

// table lists every column. A reader's store is treated like the step that makes the same promises.
var table = slices.Concat(matrix, []row{
	{column: YourServer, has: step04},
	{column: YourNodes, has: step07},
})

// In reports whether column has f. An unknown column has no features.
func (f Feature) In(column string) bool {
	return slices.ContainsFunc(table, func(r row) bool { return r.column == column && r.has&f != 0 })
}

// NewIn reports whether column is the first of the matrix to have f.
func (f Feature) NewIn(column string) bool { return f.Columns()[0] == column }

// Columns returns the columns of the matrix that have f, in order.
func (f Feature) Columns() []string {
	return slices.DeleteFunc(Columns(), func(column string) bool { return !f.In(column) })
}

// Without returns the columns that lack f.
func Without(f Feature, columns []string) []string {
	return slices.DeleteFunc(slices.Clone(columns), f.In)
}

// Columns returns all columns of the matrix, in order.
func Columns() []string { return slicesx.Map(matrix, func(r row) string { return r.column }) }

// Step returns the number of the step that column belongs to, such as "07".
func Step(column string) string {
	step, _, _ := strings.Cut(column, "-")
	return step
}

// Since returns the columns of the matrix from step on, or nil if there is no such step.
func Since(step string) []string {
	for i, r := range matrix {
		if Step(r.column) == step {
			return Columns()[i:]
		}
	}
	return nil
}

// Dir returns the directory of step below steps/, or "" if there is no such step.
func Dir(step string) string {
	for _, r := range matrix {
		if Step(r.column) == step {
			return r.dir
		}
	}
	return ""
}

// LastStep returns the number of the last step.
func LastStep() int {
	last, _ := strconv.Atoi(Step(matrix[len(matrix)-1].column))
	return last
}
