// Whose directory this is. The log says so, and a start that says otherwise is refused.

import { beginsWithEveryShard, GROUP, isGroup } from "./shard.js";
import { readFile, replaceFile } from "./wal.js";

/** @import { Node } from "./node.js" */

// The owners of a directory, apart from "group NAME".
export const SHARD_MAP = "the shard map";
const UNSHARDED = "a store without a group";

/** Returns the owner that the environment names. */
export function startedAs() {
  if (GROUP) {
    return `group ${GROUP}`;
  }
  return process.env.ROUTES ? SHARD_MAP : UNSHARDED;
}

/**
 * Writes owner into the log's first entry, where every replay begins, or ends the program.
 * It must run before any entry is applied.
 * @param {Node} n
 * @param {string} owner
 */
export function claim(n, owner) {
  const had = n.store.owner;
  if (had === owner) {
    return;
  }
  const isEmpty = n.log.last().Index === 0; // no entry can change its meaning
  const servesTheSame = had === UNSHARDED && beginsWithEveryShard(owner);
  if (!isEmpty) {
    if (had && !servesTheSame) {
      refuse(had, owner, "Correct GROUP and ROUTES, or DIR");
    }
    if (!isGroup(owner) && hasSteps(n)) {
      refuse("a group", owner, "Set GROUP as it was, or correct DIR");
    }
    // We must believe the operator, but leave a way back.
    replaceFile("wal.old", readFile("wal") ?? "");
    const undo = "If that is wrong, stop this node and rename wal.old to wal";
    console.error(`DIR now belongs to ${owner}. ${undo}`);
  }

  n.store.owner = owner;
  const entries = n.log.from(n.log.first().Index);
  entries[0] = { ...entries[0], Snapshot: n.store.snapshot() };
  n.log.replace(entries);
}

/**
 * @param {string} had
 * @param {string} owner
 * @param {string} advice
 */
function refuse(had, owner, advice) {
  console.error(`DIR belongs to ${had}, but this node was started as ${owner}. ${advice}`);
  process.exit(1);
}

/**
 * Reports whether a phase has ever got into this log. Only a group lets one in.
 * @param {Node} n
 */
function hasSteps(n) {
  const entries = n.log.from(n.log.first().Index);
  return n.store.steps.size > 0 || entries.some((e) => e.Command.Op === "step");
}
