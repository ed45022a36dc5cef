// Replication: the leader copies its log to the followers, and commits what a quorum has.

import { setTimeout as sleep } from "node:timers/promises";
import { NOT_LEADER, toJSON, UNKNOWN } from "./http.js";
import { TICK } from "./node.js";
import { isEntry } from "./schema.js";
import { applyOnce } from "./session.js";
import { GROUP } from "./shard.js";
import { compact, sendSnapshot } from "./snapshot.js";

/** @import { Command, Result } from "./http.js" */
/** @import { Node, Peer, Reply } from "./node.js" */
/** @import { Entry } from "./wal.js" */

const HEARTBEAT = 50; // how long a leader may stay silent, in milliseconds
const BATCH_BYTES = 256 << 10; // a message is full at this size: it must arrive before its timeout
const MIN_STEP = 64; // the fewest entries that a leader goes back after a refusal

/**
 * Waits until the command is committed. Reads go through the log too: only a quorum
 * can confirm that this node's store is up to date.
 * @param {Node} n
 * @param {Command} cmd
 * @returns {Promise<Result>}
 */
export function execute(n, cmd) {
  return new Promise((resolve) => {
    // Not "failed": the entry is in the log and may yet commit.
    const timer = setTimeout(() => resolve({ Status: UNKNOWN }), 5000);
    propose(n, cmd, (result) => {
      clearTimeout(timer);
      resolve(result);
    });
  });
}

/**
 * Puts a command into the leader's log.
 * @param {Node} n
 * @param {Command} cmd
 * @param {(result: Result) => void} done gets the result once the command is committed
 */
function propose(n, cmd, done) {
  if (n.role !== "leader") {
    done({ Status: NOT_LEADER });
    return;
  }
  const index = n.log.last().Index + 1;
  n.log.append([{ Index: index, Term: n.currentTerm, Command: cmd }]);
  n.waiting.set(index, done);
  advanceCommitIndex(n); // a node on its own is a quorum
}

/**
 * Applies the entries up to index, and answers the clients that wait for them.
 * @param {Node} n
 * @param {number} index
 */
function commit(n, index) {
  while (n.commitIndex < index) {
    n.commitIndex++;
    const result = applyOnce(n.store, n.log.at(n.commitIndex).Command);
    n.waiting.get(n.commitIndex)?.(result);
    n.waiting.delete(n.commitIndex);
  }
  compact(n);
}

export class AppendEntriesArgs {
  Term = 0;
  PrevLogIndex = 0; // the entry just before Entries
  PrevLogTerm = 0;
  /** @type {Entry[]} */
  Entries = [];
  LeaderCommit = 0;
  Group = ""; // the sender's
}

/**
 * Runs on a follower. Success means: my disk has your log up to these entries.
 * @param {Node} n
 * @param {AppendEntriesArgs} args
 * @returns {Reply}
 */
export function appendEntries(n, args) {
  if (n.isStranger(args.Group)) {
    return { Term: 0, Success: false };
  }
  if (!n.follow(args.Term)) {
    return { Term: n.currentTerm, Success: false };
  }
  if (!n.log.has(args.PrevLogIndex, args.PrevLogTerm)) {
    return { Term: n.currentTerm, Success: false }; // a gap, or another leader's entry
  }
  if (!args.Entries.every((e, i) => isEntry(e) && e.Index === args.PrevLogIndex + 1 + i)) {
    console.error("refused entries that are out of order, or fail isEntry in schema.js");
    return { Term: n.currentTerm, Success: false };
  }
  // A message may come late or twice: skip what we have.
  for (const [i, e] of args.Entries.entries()) {
    if (!n.log.has(e.Index, e.Term)) {
      n.log.truncate(e.Index); // left by a deposed leader, and never committed
      n.log.append(args.Entries.slice(i));
      break;
    }
  }
  const lastNew = args.PrevLogIndex + args.Entries.length; // the message vouches for nothing later
  commit(n, Math.min(args.LeaderCommit, lastNew));
  return { Term: n.currentTerm, Success: true };
}

/**
 * Sends a follower what it may lack, one message at a time. setInterval would not wait for a reply.
 * @param {Node} n
 * @param {Peer} p
 */
export async function replicate(n, p) {
  while (true) {
    await sleep(TICK);
    // Entries are costly to encode, so a silent peer must first answer a heartbeat.
    if (n.role === "leader" && p.matchIndex < n.log.last().Index && !p.silent) {
      await sendEntries(n, p);
    }
  }
}

/**
 * Sends heartbeats. It waits for no reply, so a late reply holds up none of them.
 * @param {Node} n
 * @param {Peer} p
 */
export function keepInTouch(n, p) {
  setInterval(() => void sendHeartbeat(n, p), HEARTBEAT);
}

/**
 * Tells a follower that its leader is alive, and what is committed.
 * @param {Node} n
 * @param {Peer} p
 */
async function sendHeartbeat(n, p) {
  if (n.role !== "leader") {
    return;
  }
  const args = new AppendEntriesArgs(); // after index 0, which fits every log
  args.Term = n.currentTerm;
  args.LeaderCommit = n.commitIndex;
  args.Group = GROUP;
  if (p.matchIndex >= n.log.first().Index) {
    args.PrevLogIndex = p.matchIndex; // it may commit only what it is known to have
    args.PrevLogTerm = n.log.at(p.matchIndex).Term;
  }
  await n.call(p, "AppendEntries", args);
}

/**
 * Sends one AppendEntries, and learns from the reply.
 * @param {Node} n
 * @param {Peer} p
 */
async function sendEntries(n, p) {
  if (p.nextIndex <= n.log.first().Index) {
    await sendSnapshot(n, p); // what it lacks is no longer in the log
    return;
  }
  const prev = n.log.at(p.nextIndex - 1);
  const entries = batch(n.log.from(p.nextIndex));
  /** @type {AppendEntriesArgs} */
  const args = {
    Term: n.currentTerm,
    PrevLogIndex: prev.Index,
    PrevLogTerm: prev.Term,
    Entries: entries,
    LeaderCommit: n.commitIndex,
    Group: GROUP,
  };
  const reply = await n.call(p, "AppendEntries", args);
  if (reply === undefined || n.currentTerm !== args.Term) {
    return; // replicate tries again
  }
  if (!reply.Success) {
    // A wrong guess: go back, twice as far each time. Too far does no harm.
    const step = MIN_STEP + (n.log.last().Index - prev.Index);
    p.nextIndex = Math.max(1, p.nextIndex - step);
    return;
  }
  p.matchIndex = prev.Index + entries.length; // what was sent: the log may have grown since
  p.nextIndex = p.matchIndex + 1;
  advanceCommitIndex(n);
}

/**
 * Returns the entries that go into one message: many small ones, or a single large one.
 * @param {Entry[]} entries
 */
function batch(entries) {
  let size = 0;
  for (const [i, e] of entries.entries()) {
    if (size >= BATCH_BYTES) {
      return entries.slice(0, i);
    }
    size += Buffer.byteLength(toJSON([e]));
  }
  return entries;
}

/**
 * Commits the entries that are on a quorum of disks.
 * @param {Node} n
 */
function advanceCommitIndex(n) {
  for (let index = n.commitIndex + 1; index <= n.log.last().Index; index++) {
    const copies = 1 + n.peers.filter((p) => p.matchIndex >= index).length; // 1 is the leader's own
    // An entry of an earlier term can be overwritten even on a quorum (figure 8 of the
    // Raft paper). It is committed only along with a later entry of this term.
    if (copies >= n.quorum() && n.log.at(index).Term === n.currentTerm) {
      commit(n, index);
    }
  }
}
