// Package groupserver answers: what does a node do with a request whose keys it cannot have now?
//
// The state machine never waits: it puts such an entry off. The server waits for the lock or the move,
// finishes what a dead client has left behind, and logs the request again. If the key belongs to another
// group, it sends the client there. Begin with RetryIfPutOff, in server.go, and skip
// the files named fault_*.go.
//
// Programs reach this package through partition.Serve, and so do its tests. The comments of packages
// partition and coordinator list the routes.
package groupserver
