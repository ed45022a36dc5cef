// Shards: which keys this group serves.

/** @import { Command } from "./http.js" */
/** @import { Store } from "./store.js" */

export const WRONG_GROUP = 421; // it did not happen: ask another group

export const GROUP = process.env.GROUP ?? ""; // without one, the store serves every key
export const FIRST_GROUP = "a"; // begins with every shard

/**
 * Returns the key's first character. key[0] could be half of one.
 * @param {string} key
 */
export function shardOf(key) {
  const [first] = key;
  return first;
}

/**
 * Reports whether a value from JSON is one whole character.
 * @param {unknown} value
 * @returns {value is string}
 */
export function isShard(value) {
  return typeof value === "string" && value.isWellFormed() && shardOf(value) === value;
}

/**
 * @param {Store} s
 * @param {string} shard
 */
export function serves(s, shard) {
  const last = s.steps.get(shard);
  if (last !== undefined) {
    return last.Do === "install";
  }
  return beginsWithEveryShard(s.owner);
}

/** @param {string} owner */
export function isGroup(owner) {
  return owner.startsWith("group ");
}

/** @param {string} owner */
export function beginsWithEveryShard(owner) {
  return owner === `group ${FIRST_GROUP}` || !isGroup(owner);
}

/**
 * Returns every key that a command touches. For a list, that is its prefix, if it has one.
 * @param {Command} cmd
 */
export function keysOf({ Key, Txn }) {
  if (Txn !== undefined) {
    // The conditions count too: another group's key would look absent.
    return [...Object.keys(Txn.If), ...Object.keys(Txn.Put), ...Txn.Delete];
  }
  return Key ? [Key] : [];
}

/**
 * Reports whether a command writes a key under which the shard map keeps a plan.
 * @param {Command} cmd
 */
export function writesPlan({ Op, Key, Txn }) {
  if (Txn !== undefined) {
    return [...Object.keys(Txn.Put), ...Txn.Delete].some(isShard);
  }
  return (Op === "put" || Op === "delete") && isShard(Key);
}
