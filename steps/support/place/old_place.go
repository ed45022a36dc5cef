package place

import (
	"fmt"
	"os"
	"path/filepath"
)

// Temporary returns the path for name+ending in the temporary directory. The first release kept its
// data there, and it is still the default for a user without a home directory. The path includes the
// user ID, because all users share that directory.
func Temporary(name, ending string) string {
	return filepath.Join(os.TempDir(), fmt.Sprintf("zeyrho-%s-%d%s", name, os.Getuid(), ending))
}
