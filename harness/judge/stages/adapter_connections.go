package stages

import (
	"slices"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

const oneConnection = "Your store serves one connection at a time. After the test, the judge kept one connection open and sent a request on a second. " +
	"The answer came only once the first was closed. Give each connection its own thread or task (in Python, use socketserver.ThreadingTCPServer)."

// noteOneConnection finds out whether a single server that has kept a client waiting serves one connection at a time.
func (a *adapter) noteOneConnection() {
	all := a.hangs.servers()
	if len(all) != 1 || !all[0].canRun() || !slices.ContainsFunc(a.run.History().Ops, rig.WaitedInVain) {
		return
	}
	if curl.ServesOneConnection(a.run.Ctx, all[0].Addr, time.Second) {
		a.run.Rec.Event(history.Event{Kind: cause.OneConnection, Text: oneConnection})
	}
}
