package cli

import (
	"io"
	"os"

	"zeyrho/harness/matrix/report"
	"zeyrho/harness/rig/cmdline"
)

// writeJSON writes v to the named file. "-" means standard output, and "" means nowhere.
func writeJSON(name string, v any) error {
	switch name {
	case "":
		return nil
	case "-":
		return report.WriteJSON(os.Stdout, v)
	}
	return cmdline.WriteTo(name, func(w io.Writer) error { return report.WriteJSON(w, v) })
}
