// Package rig answers: how is one test run against real processes, whoever wrote them?
//
// It starts servers and clusters, drives clients, injects faults and records the history. It holds no test.
// An Adapter says how a store is started: ours/matrix has one for our steps, and yours/suite one for a reader's.
package rig
