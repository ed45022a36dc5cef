// Package readme holds the test that types the README's commands in a fresh clone of the last commit.
// That builds the harness and the download, so the test runs only with a flag:
//
//	go test -count 1 -timeout 30m ./harness/internal/docs/readme -type
package readme
