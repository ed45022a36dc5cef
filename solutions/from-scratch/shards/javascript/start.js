// Puts the parts of a node together and starts it.

import { RequestVoteArgs, requestVote, runElectionTimer } from "./election.js";
import { executeInGroup, executeStep } from "./group.js";
import { cluster, env, handle, handleRaw, serve } from "./http.js";
import { move } from "./mover.js";
import { Node } from "./node.js";
import { claim, startedAs } from "./owner.js";
import { AppendEntriesArgs, appendEntries, keepInTouch, replicate } from "./replication.js";
import { InstallSnapshotArgs, installSnapshot } from "./snapshot.js";
import { keepDisputedLog } from "./upgrade.js";
import { lockDir } from "./wal.js";

process.chdir(env("DIR"));
await lockDir();
// The port comes before the log: a start that fails must change nothing.
// No await follows, so no request is handled before the node is ready.
await serve((cmd) => executeInGroup(n, cmd));
const n = new Node(...cluster());
keepDisputedLog(n.log);
claim(n, startedAs());
for (const p of n.peers) {
  void replicate(n, p); // void is Go's go: nobody waits for it, and an error ends the program
  keepInTouch(n, p);
}
handle("AppendEntries", AppendEntriesArgs, (args) => appendEntries(n, args));
handle("InstallSnapshot", InstallSnapshotArgs, (args) => installSnapshot(n, args));
handle("RequestVote", RequestVoteArgs, (args) => requestVote(n, args));
handleRaw("Step", (body) => executeStep(n, body));
handleRaw("Move", (body) => move(n, body));
runElectionTimer(n);
