// Package cli answers: what does each verb of the harness do with its flags?
//
// A verb is in verb_NAME.go, unless another program has it too. The files download*.go hold the verbs that only the downloaded
// program, zeyrho, has. The other files hold what verbs share.
package cli
