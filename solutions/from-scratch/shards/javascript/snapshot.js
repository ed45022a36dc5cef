// Snapshots: cut the log, and bring back a follower that needs what was cut.

import { isEntry, isSnapshot } from "./schema.js";
import { GROUP } from "./shard.js";
import { PLACEHOLDER } from "./wal.js";

/** @import { Node, Peer, Reply } from "./node.js" */

const SNAPSHOT_EVERY = 100; // entries; few, so that you see it happen

/**
 * Replaces the committed entries with their outcome: a snapshot of the store. The snapshot
 * becomes the log's first entry, so no crash can come between saving and cutting.
 * @param {Node} n
 */
export function compact(n) {
  if (n.commitIndex - n.log.first().Index < SNAPSHOT_EVERY) {
    return;
  }
  const entries = n.log.from(n.commitIndex);
  entries[0] = {
    ...entries[0],
    Command: { Op: "" },
    Snapshot: n.store.snapshot(), // with the version and the sessions, not only the items
  };
  n.log.replace(entries);
}

export class InstallSnapshotArgs {
  Term = 0;
  LastIncluded = PLACEHOLDER; // the leader's first entry, with the snapshot in it
  Group = ""; // the sender's
}

/**
 * Runs on a follower that is too far behind for AppendEntries.
 * Success means the same: my disk has your log up to this entry.
 * @param {Node} n
 * @param {InstallSnapshotArgs} args
 * @returns {Reply}
 */
export function installSnapshot(n, args) {
  if (n.isStranger(args.Group)) {
    return { Term: 0, Success: false };
  }
  if (!n.follow(args.Term)) {
    return { Term: n.currentTerm, Success: false };
  }
  if (!isEntry(args.LastIncluded) || !isSnapshot(args.LastIncluded.Snapshot)) {
    console.error("refused a snapshot that fails isEntry or isSnapshot in schema.js");
    return { Term: n.currentTerm, Success: false };
  }
  // A snapshot that comes late must not wipe out entries that we have acknowledged since.
  if (!n.log.has(args.LastIncluded.Index, args.LastIncluded.Term)) {
    n.log.replace([args.LastIncluded]);
    n.restoreSnapshot();
  }
  return { Term: n.currentTerm, Success: true };
}

/**
 * @param {Node} n
 * @param {Peer} p
 */
export async function sendSnapshot(n, p) {
  if (p.refusedAt !== undefined && performance.now() - p.refusedAt < 1000) {
    return; // it would only refuse again
  }
  const first = n.log.first();
  /** @type {InstallSnapshotArgs} */
  const args = { Term: n.currentTerm, LastIncluded: first, Group: GROUP };
  const reply = await n.call(p, "InstallSnapshot", args);
  if (reply?.Success === false) {
    p.refusedAt = performance.now();
  }
  if (reply?.Success && n.currentTerm === args.Term) {
    p.matchIndex = first.Index;
    p.nextIndex = first.Index + 1;
  }
}
