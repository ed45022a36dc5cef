// Package stages holds the judge's tests for a reader's store, stage by stage.
//
// Each file stage_NN.go begins with the list of that stage's tests. A Test is a value: a name, a sentence, a function
// that makes a history with the help of package rig, and the checkers that judge it. A Runner runs one, and the
// files adapter*.go tell the rig how a reader's store is started.
package stages
