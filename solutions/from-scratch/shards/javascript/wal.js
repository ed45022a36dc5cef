// The write-ahead log, and files that survive a power failure.
// Nothing here awaits, so no other request can come between a check of the log and a write to it.

import { once } from "node:events";
import fs from "node:fs";
import { createServer } from "node:net";
import { must, toJSON } from "./http.js";

/** @import { Command } from "./http.js" */
/** @import { Snapshot } from "./store.js" */

/**
 * A command and its place in the log.
 * @typedef {object} Entry
 * @property {number} Index
 * @property {number} Term the term of the leader that made the entry
 * @property {Command} Command
 * @property {Snapshot} [Snapshot] in the first entry only: the store up to Index
 */

/** @type {Entry} at index 0, so that every entry has one before it */
export const PLACEHOLDER = { Index: 0, Term: 0, Command: { Op: "" } };

const SECTOR = 512; // bytes
const NEWLINE = 10;

/** The write-ahead log: a file with one line of JSON for each entry. */
export class Log {
  #fd = -1;
  /** @type {Entry[]} what the file holds */
  #entries = [];

  constructor() {
    this.#open();
  }

  #open() {
    this.#fd = fs.openSync("wal", "a");
    const found = fs.readFileSync("wal");
    const data = withoutTornTail(found);
    const lines = data.toString().split("\n").slice(0, -1); // nothing follows the last newline
    this.#entries = lines.map((line) => JSON.parse(line));
    if (data.length < found.length) {
      saveTail(found.subarray(data.length));
    }
    fs.ftruncateSync(this.#fd, data.length); // only now: a damaged log must stay as it is

    fsync("wal"); // the last run may have died between a write and its fsync
    fsync("."); // a file's name is in its directory, which must reach the disk as well

    if (this.#entries.length === 0) {
      this.append([PLACEHOLDER]);
    }
  }

  /**
   * Adds entries to the log. After an error nobody knows what the file holds,
   * so the program ends, and the next start finds out.
   * @param {Entry[]} entries
   */
  append(entries) {
    must(() => {
      fs.appendFileSync(this.#fd, toJSON(entries)); // writeSync may write only a part
      fs.fsyncSync(this.#fd); // a write only reaches the kernel's memory
      if (fs.fstatSync(this.#fd).nlink === 0) {
        throw new Error("wal has been replaced; stop the other store that is running in DIR");
      }
    });
    this.#entries.push(...entries);
  }

  first() {
    return this.#entries[0];
  }

  last() {
    return this.#entries[this.#entries.length - 1];
  }

  /** @param {number} index */
  at(index) {
    return this.#entries[this.#position(index)];
  }

  /**
   * Returns the entries from index on, in a new array that is safe to use after an await.
   * @param {number} index
   */
  from(index) {
    return this.#entries.slice(this.#position(index));
  }

  /** @param {number} index */
  #position(index) {
    if (index < this.first().Index) {
      throw new RangeError(`entry ${index} is no longer in the log`); // slice would not object
    }
    return index - this.first().Index;
  }

  /**
   * Swaps the whole log for another.
   * @param {Entry[]} entries
   */
  replace(entries) {
    must(() => {
      replaceFile("wal", toJSON(entries));
      fs.closeSync(this.#fd);
      this.#open();
    });
  }

  /**
   * Reports whether the log holds this very entry.
   * @param {number} index
   * @param {number} term
   */
  has(index, term) {
    if (index <= this.first().Index) {
      return true; // in the snapshot: committed, and so the same on every node
    }
    return index <= this.last().Index && this.at(index).Term === term;
  }

  /**
   * Drops the entries from index on, if there are any.
   * @param {number} index
   */
  truncate(index) {
    if (index <= this.last().Index) {
      this.replace(this.#entries.slice(0, this.#position(index)));
    }
  }
}

/**
 * Keeps a second store out of DIR. Node.js has no flock, but Linux has socket names that begin with
 * a zero byte: only one program can hold such a name, and it is released even by kill -9.
 */
export async function lockDir() {
  if (process.platform !== "linux") {
    return; // only the port, and the check in append, protect DIR
  }
  const { dev, ino } = fs.statSync(".", { bigint: true }); // the same by whichever path
  const lock = createServer((socket) => socket.destroy()).listen(`\0store-${dev}-${ino}`);
  await once(lock, "listening").catch((cause) => {
    throw new Error("cannot lock DIR; stop the store that is running in it", { cause });
  });
}

/**
 * Cuts off the half line that a crash may leave. Nobody was told that it was safe.
 * @param {Buffer} data
 */
function withoutTornTail(data) {
  const written = beforeHole(data);
  const whole = written.subarray(0, written.lastIndexOf("\n") + 1);
  // A snapshot is synced before it gets its name, so it cannot be torn.
  if (whole.length === 0 && data.length > toJSON([PLACEHOLDER]).length) {
    throw new Error("wal is damaged in its first line: repair it, but do not cut it");
  }
  return whole;
}

/**
 * Drops everything from the first hole on, and throws if a zero is not in a hole.
 * A disk saves the sectors of a write in any order, so a power failure can leave one out. That
 * is a hole: zeros from where the write or the sector begins, up to the end of the sector.
 * @param {Buffer} file
 */
function beforeHole(file) {
  // One zero at the start of a line may be a hole or damage. Either way, we know what it hides.
  const data = Buffer.from(file.toString("latin1").replaceAll('\n\0"', '\n{"'), "latin1");
  const zero = data.indexOf(0); // JSON never holds a zero byte
  if (zero < 0) {
    return data;
  }
  const beginsWell = zero % SECTOR === 0 || data[zero - 1] === NEWLINE;
  const nextSector = (Math.floor(zero / SECTOR) + 1) * SECTOR;
  if (!beginsWell || data.subarray(zero, nextSector).some((byte) => byte !== 0)) {
    throw new Error(`wal is damaged at byte ${zero}: repair it, but do not cut it`);
  }
  return data.subarray(0, zero);
}

/**
 * Appends to wal.cut what is about to be cut off. Without checksums, damage to acknowledged
 * entries can look exactly like a torn tail.
 * @param {Buffer} tail
 */
function saveTail(tail) {
  fs.appendFileSync("wal.cut", tail);
  fsync("wal.cut");
  fsync(".");
  console.error(`wal has a torn or damaged tail: moving ${tail.length} bytes to wal.cut`);
}

/**
 * Returns undefined for a missing file. Any other error must not pass for "no data".
 * @param {string} name
 */
export function readFile(name) {
  try {
    return fs.readFileSync(name, "utf8");
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code === "ENOENT") {
      return undefined;
    }
    throw error;
  }
}

/**
 * Replaces a file atomically: a crash leaves the old file or the new one, never a mixture.
 * @param {string} name
 * @param {string} data
 */
export function replaceFile(name, data) {
  must(() => {
    fs.writeFileSync(`${name}.new`, data);
    fsync(`${name}.new`);
    fs.renameSync(`${name}.new`, name);
    fsync(".");
  });
}

/** @param {string} name */
function fsync(name) {
  const fd = fs.openSync(name, "r");
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}
