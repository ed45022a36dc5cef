// Parcels: all that a shard takes with it to another group.

import { isParcel } from "./schema.js";
import { shardOf } from "./shard.js";

/** @import { Item } from "./http.js" */
/** @import { Session } from "./session.js" */
/** @import { Step } from "./step.js" */
/** @import { Store } from "./store.js" */

/**
 * Shard and Move are the label: the freeze that it was packed for.
 * @typedef {object} Parcel
 * @property {string} Shard
 * @property {number} Move
 * @property {Item[]} Items
 * @property {number} Version the source's counter: no item shows the version of a deleted key
 * @property {[string, Session][]} Sessions all of them: a session does not say which key it wrote
 */

/**
 * Returns the parcel as text, which no later write can change.
 * Deletes nothing: the answer may be lost, and then this group has the only copy.
 * @param {Store} s
 * @param {Step} freeze
 */
export function pack(s, { Shard, Move }) {
  const Items = [...s.items.values()].filter((item) => shardOf(item.key) === Shard);
  /** @type {Parcel} */
  const parcel = { Shard, Move, Items, Version: s.version, Sessions: [...s.sessions] };
  return JSON.stringify(parcel);
}

/**
 * Takes a parcel in. Reports false, and changes nothing, unless it is this install's parcel.
 * @param {Store} s
 * @param {Step} install
 * @param {unknown} value
 */
export function unpack(s, install, value) {
  const parcel = readParcel(value);
  if (parcel === undefined || parcel.Shard !== install.Shard || parcel.Move !== install.Move) {
    return false;
  }
  drop(s, parcel.Shard); // an old frozen copy may hold keys that have been deleted since
  for (const item of parcel.Items) {
    s.items.set(item.key, item);
  }
  s.version = Math.max(s.version, parcel.Version); // a Lamport clock: no key's version repeats
  for (const [name, session] of parcel.Sessions) {
    const known = s.sessions.get(name);
    if (known === undefined || session.Seq > known.Seq) {
      s.sessions.set(name, session);
    }
  }
  return true;
}

/**
 * @param {Store} s
 * @param {string} shard
 */
export function drop(s, shard) {
  for (const key of s.items.keys()) {
    if (shardOf(key) === shard) {
      s.items.delete(key);
    }
  }
}

/**
 * Returns undefined unless all of a parcel can be read.
 * @param {unknown} value
 */
function readParcel(value) {
  const parcel = /** @type {Parcel} */ (typeof value === "string" ? fieldsOf(value) : {});
  const isWhole =
    isParcel(parcel) && parcel.Items.every(({ key }) => shardOf(key) === parcel.Shard);
  return isWhole ? parcel : undefined;
}

/**
 * Returns the fields of a JSON object. Any other text has none.
 * @param {string} text
 * @returns {Record<string, unknown>}
 */
export function fieldsOf(text) {
  try {
    const value = JSON.parse(text);
    return typeof value === "object" && value !== null ? value : {};
  } catch {
    return {};
  }
}
