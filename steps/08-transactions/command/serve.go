package command

import (
	"log/slog"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/client"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/08-transactions/wire"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/shell"
)

// extendServer adds POST /txn and snapshot reads to the server of p.
func extendServer(p *program.Program) {
	open := p.Open
	p.Open = func(log *slog.Logger) (program.Opened, error) {
		o, err := open(log)
		if err != nil {
			return o, err
		}
		return wire.Serve(o), nil
	}
}

// extendShell adds begin, commit and abort to the shell of p. It returns the session that receives the shell's commands.
func extendShell(p *program.Program) *txn.ShellSession {
	session := new(txn.ShellSession)
	p.Shell = func(*client.Client) kv.Store { return session }

	dial := p.Client
	p.Client = func(address string, config client.Config) (*client.Client, []shell.Verb, error) {
		config.Wrap = wire.Wrap
		c, verbs, err := dial(address, config)
		*session = txn.NewShellSession(c, wire.Client{Client: c})
		return c, append(verbs, session.Verbs()...), err
	}
	return session
}
