package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"zeyrho/harness/matrix/report"
	"zeyrho/harness/matrix/result"
	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/util/slicesx"
)

func runMatrix(ctx context.Context, args []string) (int, error) {
	fs := cmdline.Flags("matrix", "Runs every scenario that applies against every step and prints the matrix.\nSome tests are expected to fail: the harness must detect the violation, and the\nmatrix names the step that fixes it.")
	sel := selection{size: rig.Quick}
	sel.register(fs)
	svg := fs.String("svg", "", "also draw the matrix to this `file`")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	m, took, err := sel.run(ctx)
	if err != nil {
		return cmdline.ExitUsage, err
	}
	if *svg != "" {
		if err := cmdline.WriteTo(*svg, func(w io.Writer) error { m.WriteSVG(w); return nil }); err != nil {
			return cmdline.ExitUsage, err
		}
	}
	if sel.json != "-" {
		m.WriteGrid(os.Stdout)
		fmt.Println()
		m.WriteLegend(os.Stdout)
		m.WriteReasons(os.Stdout)
		fmt.Printf("\n%s\n", verdictLine(m, sel.Seeds, took))
	}
	return result.Status(m.Cells), nil
}

func verdictLine(m *report.Matrix, seeds int, took time.Duration) string {
	ran := slicesx.Count(m.Cells, func(c result.Cell) bool { return c.Look() != result.Blank })
	text := fmt.Sprintf("%d runs (%d per test) in %.0f s: ", ran, seeds, took.Seconds())
	if m.OK {
		return text + "all results were as expected."
	}
	return text + fmt.Sprintf("%d not as expected.", slicesx.Count(m.Cells, result.Cell.Surprises))
}
