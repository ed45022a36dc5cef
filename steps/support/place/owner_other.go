//go:build !unix

package place

// isOwn reports whether path exists. Only Unix shares its temporary directory among users.
func isOwn(path string) bool { return exists(path) }
