// Package cli implements the verbs of go run ./harness and of the download.
//
// A verb is in verb_NAME.go, unless another program has it too. The files download*.go hold the verbs that only the downloaded
// program, zeyrho, has. The other files hold what verbs share.
package cli
