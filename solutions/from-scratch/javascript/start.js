// Puts the parts of a node together and starts it.

import { RequestVoteArgs, requestVote, runElectionTimer } from "./election.js";
import { cluster, env, handle, serve } from "./http.js";
import { Node } from "./node.js";
import {
  AppendEntriesArgs,
  appendEntries,
  execute,
  keepInTouch,
  replicate,
} from "./replication.js";
import { InstallSnapshotArgs, installSnapshot } from "./snapshot.js";
import { lockDir } from "./wal.js";

process.chdir(env("DIR"));
await lockDir();
// The port comes before the log: a start that fails must change nothing.
// No await follows, so no request is handled before the node is ready.
await serve((cmd) => execute(n, cmd));
const n = new Node(...cluster());
for (const p of n.peers) {
  void replicate(n, p); // void is Go's go: nobody waits for it, and an error ends the program
  keepInTouch(n, p);
}
handle("AppendEntries", AppendEntriesArgs, (args) => appendEntries(n, args));
handle("InstallSnapshot", InstallSnapshotArgs, (args) => installSnapshot(n, args));
handle("RequestVote", RequestVoteArgs, (args) => requestVote(n, args));
runElectionTimer(n);
