package place

import (
	"fmt"
	"os"
	"path/filepath"
)

// Temporary returns where the first release kept name+ending, and where a user without a home still does.
// The path includes the user ID, because all users share its directory.
func Temporary(name, ending string) string {
	return filepath.Join(os.TempDir(), fmt.Sprintf("zeyrho-%s-%d%s", name, os.Getuid(), ending))
}
