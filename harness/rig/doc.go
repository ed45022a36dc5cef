// Package rig runs one fault-injection test against real processes, for the matrix and the judge alike.
//
// It starts servers and clusters, drives clients, injects faults and records the history. It holds no test.
//
// It has two sides. A test gets a Run, and from it a Server or a Cluster, and Workers. An Adapter knows how one
// kind of store is started, and gets a Control. Package matrix has the adapter for our steps, and package
// stages the adapter for a reader's store.
package rig
