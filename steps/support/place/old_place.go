package place

import (
	"fmt"
	"os"
	"path/filepath"
)

// Temporary returns a path in the system's temporary directory, such as /tmp/zeyrho-NAME-UID followed by the given
// ending. The first release kept its data at this path. It is still the default path for a user without a home
// directory. The path includes the user ID, because all users share the temporary directory.
func Temporary(name, ending string) string {
	return filepath.Join(os.TempDir(), fmt.Sprintf("zeyrho-%s-%d%s", name, os.Getuid(), ending))
}
