// A node's state, and the rules that replication, snapshots and elections share.
//
// There is no lock. Code runs alone from one await to the next, so an await is like letting go
// of the lock: afterwards, anything may have changed.

import { rpc, toJSON, UNKNOWN } from "./http.js";
import { Store } from "./store.js";
import { Log, readFile, replaceFile } from "./wal.js";

/** @import { Result } from "./http.js" */

export const TICK = 10; // how often a node looks for something to do, in milliseconds
const ELECTION_TIMEOUT = 400;

/**
 * What the leader knows about another node.
 * @typedef {object} Peer
 * @property {string} addr
 * @property {number} nextIndex the next entry to send it: a guess
 * @property {number} matchIndex the last entry known to be on its disk
 * @property {boolean} silent whether the last call got no reply
 * @property {number} [refusedAt] when it last refused a snapshot
 */

/** The reply to any message. The fields of a message are spelt as they are in its JSON. */
export class Reply {
  Term = 0;
  Success = false;
}

/** One running copy of the store. */
export class Node {
  store = new Store();
  log = new Log(); // No replay: its last entries may not be committed. A quorum will tell.

  commitIndex = 0; // entries up to here are on a quorum of disks, and applied
  /** @type {Map<number, (result: Result) => void>} clients, by the index of their entry */
  waiting = new Map();

  /** @type {"follower" | "candidate" | "leader"} */
  role = "follower";

  currentTerm = 0; // the latest term that this node has seen; on disk
  votedFor = 0; // who has its vote in that term, or 0; on disk
  votes = 0; // how many it has received, as a candidate
  deadline = 0; // when it gives up waiting for a leader

  /**
   * @param {number} myID
   * @param {string[]} peerAddrs
   */
  constructor(myID, peerAddrs) {
    this.id = myID;
    const nextIndex = this.log.last().Index + 1;
    /** @type {Peer[]} */
    this.peers = peerAddrs.map((addr) => ({ addr, nextIndex, matchIndex: 0, silent: false }));
    this.restoreSnapshot();
    this.restoreVote();
    this.resetElectionTimer();
  }

  /** Sets the store to what it was at the log's first entry. */
  restoreSnapshot() {
    const first = this.log.first();
    this.store = new Store(first.Snapshot);
    this.commitIndex = first.Index;
  }

  /**
   * Comes before any message: a node that forgot its vote could vote twice in a term.
   * @param {number} term
   * @param {number} votedFor
   */
  persist(term, votedFor) {
    replaceFile("vote", toJSON([[term, votedFor]]));
    this.currentTerm = term;
    this.votedFor = votedFor;
  }

  restoreVote() {
    const data = readFile("vote");
    if (data === undefined) {
      return; // the first start: term 0, and no vote
    }
    [this.currentTerm, this.votedFor] = JSON.parse(data);
  }

  /** Draws lots, so that two nodes rarely become candidates at the same moment. */
  resetElectionTimer() {
    this.deadline = performance.now() + ELECTION_TIMEOUT + Math.random() * ELECTION_TIMEOUT;
  }

  /**
   * The rule for every message: whoever sees a later term becomes a follower in it.
   * @param {number} term
   */
  observe(term) {
    if (term <= this.currentTerm) {
      return;
    }
    this.role = "follower";
    this.persist(term, 0);
    for (const done of this.waiting.values()) {
      done({ Status: UNKNOWN }); // the next leader may keep its entry, or replace it
    }
    this.waiting.clear();
  }

  /**
   * Accepts the sender of a message as the leader, unless its term is over.
   * @param {number} term
   */
  follow(term) {
    if (term < this.currentTerm) {
      return false;
    }
    this.observe(term);
    this.role = "follower"; // a candidate in this term has lost
    this.resetElectionTimer();
    return true;
  }

  /**
   * Sends a message, and returns undefined if no reply came. A reply to an earlier term means
   * nothing now, so the caller must compare the terms. A check in here would be one await too early.
   * @param {Peer} p
   * @param {string} name
   * @param {object} args
   */
  async call(p, name, args) {
    const reply = await rpc(p.addr, name, args, Reply);
    p.silent = reply === undefined;
    if (reply !== undefined) {
      this.observe(reply.Term);
    }
    return reply;
  }

  /** Returns more than half of the nodes, so any two quorums have a node in common. */
  quorum() {
    const nodes = this.peers.length + 1;
    return Math.floor(nodes / 2) + 1;
  }
}
