package command

import (
	"errors"
	"flag"
	"log/slog"
	"maps"
	"slices"
	"time"

	"zeyrho/harness/lab"
	"zeyrho/steps/03-server/client"
	host05 "zeyrho/steps/05-replication/host"
	"zeyrho/steps/05-replication/node"
	"zeyrho/steps/05-replication/replication"
	host07 "zeyrho/steps/07-failover/host"
	"zeyrho/steps/08-transactions/internal/manual"
	"zeyrho/steps/08-transactions/shards/partition"
	"zeyrho/steps/08-transactions/twophase"
	"zeyrho/steps/08-transactions/txn"
	"zeyrho/steps/support/program"
	"zeyrho/steps/support/shell"
)

// wrapNodes adds the flag -group, and wraps each node's key-value map in the layers for two-phase commit
// and sharding.
//
// The layers are added even without -group, because group membership is recorded in the log, not in the flags. The
// node may have joined a group in an earlier run, or its leader may log a Join entry at any time. Until the node
// belongs to a group, the layers pass every request through.
func wrapNodes(options *host07.Options, step *host05.Step, cluster *lab.Step) *groupFlags {
	g := new(groupFlags)
	options.OpenStore = g.open

	inner := *step
	step.Flags = func(fs *flag.FlagSet, f *host05.Flags) {
		inner.Flags(fs, f)
		g.define(fs, f)
	}
	step.Open = func(h *host05.Host) error {
		if err := g.checkBackup(h); err != nil {
			return err
		}
		if err := inner.Open(h); err != nil {
			return err
		}
		if err := g.recordRestore(h); err != nil {
			return errors.Join(err, h.Node.Close())
		}
		g.book.IdentifyHistory(func() string { return restoredHistory(h.Origin) })
		h.AddStatus(preparedStatus(h.Node))
		return nil
	}

	parsed := cluster.Parsed
	cluster.Parsed = func(c *lab.Config) error { return errors.Join(parsed(c), g.configureCluster(c)) }
	cluster.DialWriter = g.dialWriter
	cluster.Shared = []string{"group", "groups"}
	return g
}

// preparedStatus returns a function that adds the number of prepared transactions to the status of node n.
func preparedStatus(n *node.Node) func(host05.Status) {
	return func(s host05.Status) {
		if n.Machine == nil { // the node has no data yet, or is the control plane, which stores no keys
			return
		}
		if m := twophase.MapOf(n.Machine.Map); m != nil {
			maps.Copy(s, m.Status())
		}
	}
}

// wrapProgram adds sharding to the server and the shell of program p. Call it after extendServer and extendShell.
func (g *groupFlags) wrapProgram(p *program.Program, session *txn.ShellSession) {
	p.Beside = append(p.Beside, "group", "groups")
	g.wrapServer(p)
	g.wrapShell(p, session)
}

// wrapServer makes the server of p serve only its group's keys, and take part in two-phase commit.
func (g *groupFlags) wrapServer(p *program.Program) {
	open := p.Open
	p.Open = func(log *slog.Logger) (program.Opened, error) {
		g.serves = true
		all, err := g.dial(replication.Leader, client.Config{Timeout: 2 * time.Second, TryTimeout: time.Second})
		if err != nil {
			return program.Opened{}, err
		}

		o, err := open(log)
		if err != nil {
			return o, err
		}
		o = partition.Serve(o, all, g.self)
		o.URLs = append(o.URLs, g.urls()...)
		if g.all != nil && g.node != nil {
			g.markRestored(o)
			g.book.Log = log
			g.book.Identify(g.host.Cluster, g.host.Advertise)
			o = g.book.Serve(o, g.node, g.self)
		}
		return o, nil
	}
}

// wrapShell connects the shell's session to all groups, if there are several, and adds the shell commands for
// sharding and two-phase commit.
func (g *groupFlags) wrapShell(p *program.Program, session *txn.ShellSession) {
	dial := p.Client
	p.Client = func(address string, c client.Config) (*client.Client, []shell.Verb, error) {
		own, verbs, ownErr := dial(address, c)
		all, err := g.dial(replication.Level(g.level.String()), c)
		if err != nil || g.all == nil {
			return own, verbs, errors.Join(ownErr, err)
		}

		g.book.Introduce(address) // also poll the address that the shell connects to, because the nodes in the shard map may all have been replaced
		*session = txn.NewShellSession(all, all)
		session.SeveralGroups = true

		extended := manual.Extend(session, all)
		verbs = slices.DeleteFunc(verbs, func(old shell.Verb) bool {
			return slices.ContainsFunc(extended, func(v shell.Verb) bool { return v.Name == old.Name })
		})
		return own, slices.Concat(verbs, all.Verbs(), extended), ownErr
	}
}
