// The three phases of a move. Each is a command, so the log orders it among the writes.

import { BAD_REQUEST, OK } from "./http.js";
import { drop, fieldsOf, pack, unpack } from "./parcel.js";
import { isShard, serves } from "./shard.js";

/** @import { Result } from "./http.js" */
/** @import { Store } from "./store.js" */

export const NOT_DUE = 409; // the phase is late, or out of order
export const MAX_PARCEL = 1 << 20; // bytes

/**
 * @typedef {object} Step
 * @property {"freeze" | "install" | "drop"} Do
 * @property {string} Shard
 * @property {number} Move numbers the shard's moves, from 1: a fencing token
 */

/**
 * Takes a phase and records it. A phase that is refused leaves no trace.
 * @param {Store} s
 * @param {string} body
 * @returns {Result}
 */
export function applyStep(s, body) {
  const { Do, Shard, Move, Value } = fieldsOf(body);
  const step = { Do, Shard, Move };
  if (!isStep(step)) {
    return { Status: BAD_REQUEST };
  }

  const last = s.steps.get(step.Shard);
  const repeated = last?.Do === step.Do && last.Move === step.Move;
  if (!repeated) {
    if (!isDue(s, step)) {
      return { Status: NOT_DUE };
    }
    if (step.Do === "install" && !unpack(s, step, Value)) {
      return { Status: BAD_REQUEST };
    }
    if (step.Do === "freeze" && pack(s, step).length > MAX_PARCEL) {
      return { Status: BAD_REQUEST }; // it might never arrive
    }
    if (step.Do === "drop") {
      drop(s, step.Shard);
    }
    s.steps.set(step.Shard, step);
  }

  if (step.Do === "freeze") {
    return { Status: OK, Value: pack(s, step) }; // a repeated one too: the first parcel may be lost
  }
  return { Status: OK };
}

/**
 * Checks every field. The phase is in the log already, so a crash would end every node.
 * @param {Record<string, unknown>} step
 * @returns {step is Step}
 */
function isStep(step) {
  const known = step.Do === "freeze" || step.Do === "install" || step.Do === "drop";
  return known && isShard(step.Shard) && Number.isSafeInteger(step.Move) && Number(step.Move) >= 1;
}

/**
 * Reports whether a phase may follow the group's last phase for that shard.
 * @param {Store} s
 * @param {Step} step
 */
function isDue(s, step) {
  const last = s.steps.get(step.Shard);
  const later = step.Move > (last?.Move ?? 0); // not "next": a group misses the moves between others
  switch (step.Do) {
    case "freeze":
      return later && serves(s, step.Shard);
    case "install":
      return later && !serves(s, step.Shard);
    case "drop":
      return last?.Do === "freeze" && last.Move === step.Move;
  }
}
