//go:build !unix

package place

// isOwn reports whether path exists. No owner is checked: only Unix shares its temporary directory among users.
func isOwn(path string) bool { return exists(path) }

// Explain returns err unchanged. Only the Unix version can look up a file's owner and add advice.
func Explain(err error, _ string) error { return err }
