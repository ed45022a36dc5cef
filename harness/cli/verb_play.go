package cli

import (
	"context"
	"fmt"
	"io"
	"os"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/site/playground"
)

func runPlay(ctx context.Context, args []string) (int, error) {
	return play(ctx, args, func(w io.Writer) error {
		fmt.Fprintln(os.Stderr, "Compiling the nodes for the browser (about a minute the first time) …")
		return playground.Write(w)
	})
}

// runPlay hands out the page that was made along with the download.
func (d Download) runPlay(ctx context.Context, args []string) (int, error) {
	return play(ctx, args, func(w io.Writer) error {
		page, err := d.file("playground.html")
		if err != nil {
			return err
		}
		_, err = w.Write(page)
		return err
	})
}

// play puts the page that write produces where the flags say.
func play(ctx context.Context, args []string, write func(io.Writer) error) (int, error) {
	fs := cmdline.Flags("play", `Builds the playground: one HTML page that runs the nodes of steps 05 to 08, and lets
you kill, partition and watch them. The page works offline.`)
	out := fs.String("o", cmdline.Output("playground.html"), "write the page to this `file`")
	open := fs.Bool("open", false, "open the page in a browser")
	if err := cmdline.Parse(fs, args); err != nil {
		return cmdline.ExitUsage, err
	}
	if err := cmdline.WriteTo(*out, write); err != nil {
		return cmdline.ExitUsage, err
	}
	fmt.Println("The playground is in", *out)
	if *open {
		if err := cmdline.Browse(ctx, *out); err != nil { // the page is there all the same
			fmt.Println(err)
		}
	}
	return cmdline.ExitOK, nil
}
