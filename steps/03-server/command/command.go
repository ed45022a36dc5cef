// Package command parses the flags of step 03, and runs its server, its shell or both.
package command

import (
	"flag"
	"fmt"
	"log/slog"

	"zeyrho/steps/03-server/store"
	"zeyrho/steps/support/program"
)

const usage = `usage: %[1]s [flags]

A key-value store served over HTTP. Without flags, it starts a server and a
shell that talks to it; the server stops when the shell does. In two terminals:

  %[1]s -serve
  %[1]s -connect http://127.0.0.1:7003

flags:
`

// Run runs the step with args and returns the exit status. name is the command that started the
// program, for the usage text.
func Run(name string, args []string) int {
	var config store.Config
	p := program.Program{
		Name: "03-server", Usage: fmt.Sprintf(usage, name), Listen: "127.0.0.1:7003",
		Flags: func(f *flag.FlagSet) {
			program.Positive(f, &config.Sessions, "sessions", 10_000, "remember `N` sessions")
		},
		Open: func(*slog.Logger) (program.Opened, error) { return open(config), nil },
	}
	return p.Run(args)
}

func open(config store.Config) program.Opened {
	s := store.Open(config)
	return program.Opened{
		Store:    s,
		Greeting: "The data is kept in memory, and is lost when you quit.",
		Status:   func() map[string]any { return map[string]any{"sessions": s.Sessions()} },
	}
}
