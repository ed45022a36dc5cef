package main

import "errors"

// This is the only file that you change. docs/your-own-raft.md has two examples.

// connect starts your Raft and returns it. It runs once at each start, before the node listens.
//
//  1. Make your Raft as node host.ID of host.Size, with what host.Load returns.
//     Pass the snapshot to host.Resume too.
//  2. Have it persist through host.Save, and send through host.Call.
//  3. Have it deliver what is committed to host.Apply, and snapshots to host.Restore.
//  4. Call Handle for each of its messages, or HandleMethods for all of them.
//  5. Return a value with the three methods of Raft, which host.go describes.
func connect(host *Host) Raft {
	must(errors.New("no Raft is connected yet: edit connect.go"))
	return nil
}
