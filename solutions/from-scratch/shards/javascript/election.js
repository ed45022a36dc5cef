// Elections: at most one leader per term, and only one that has every committed entry.

import { TICK } from "./node.js";
import { GROUP } from "./shard.js";

/** @import { Node, Peer, Reply } from "./node.js" */

export class RequestVoteArgs {
  Term = 0;
  CandidateID = 0;
  LastLogIndex = 0;
  LastLogTerm = 0;
  Group = ""; // the sender's
}

/**
 * Gives one vote per term. Success means that the vote is granted.
 * @param {Node} n
 * @param {RequestVoteArgs} args
 * @returns {Reply}
 */
export function requestVote(n, args) {
  if (n.isStranger(args.Group)) {
    return { Term: 0, Success: false };
  }
  n.observe(args.Term);
  const free = n.votedFor === 0 || n.votedFor === args.CandidateID;
  if (args.Term < n.currentTerm || !free) {
    return { Term: n.currentTerm, Success: false };
  }
  if (!upToDate(n, args)) {
    return { Term: n.currentTerm, Success: false };
  }
  n.persist(args.Term, args.CandidateID);
  n.resetElectionTimer();
  return { Term: n.currentTerm, Success: true };
}

/** @param {Node} n */
export function runElectionTimer(n) {
  setInterval(() => {
    if (n.role === "leader") {
      n.resetElectionTimer();
    } else if (performance.now() > n.deadline) {
      becomeCandidate(n);
    }
  }, TICK);
}

/** @param {Node} n */
function becomeCandidate(n) {
  n.role = "candidate";
  n.persist(n.currentTerm + 1, n.id);
  n.resetElectionTimer();
  /** @type {RequestVoteArgs} */
  const args = {
    Term: n.currentTerm,
    CandidateID: n.id,
    LastLogIndex: n.log.last().Index,
    LastLogTerm: n.log.last().Term,
    Group: GROUP,
  };
  for (const p of n.peers) {
    void sendRequestVote(n, p, args);
  }
  n.votes = 0;
  countVote(n); // its own
}

/**
 * @param {Node} n
 * @param {Peer} p
 * @param {RequestVoteArgs} args
 */
async function sendRequestVote(n, p, args) {
  const reply = await n.call(p, "RequestVote", args);
  const sameElection = n.role === "candidate" && n.currentTerm === args.Term;
  if (reply?.Success && sameElection) {
    countVote(n);
  }
}

/** @param {Node} n */
function countVote(n) {
  n.votes++;
  if (n.votes === n.quorum()) {
    becomeLeader(n);
  }
}

/** @param {Node} n */
function becomeLeader(n) {
  n.role = "leader";
  for (const p of n.peers) {
    p.nextIndex = n.log.last().Index + 1;
    p.matchIndex = 0; // other leaders may have changed its log
  }
}

/**
 * Reports whether a candidate's log is at least as up to date as ours.
 * A committed entry is on a quorum, so a candidate that lacks it cannot win.
 * @param {Node} n
 * @param {RequestVoteArgs} args
 */
function upToDate(n, args) {
  const last = n.log.last();
  if (args.LastLogTerm !== last.Term) {
    return args.LastLogTerm > last.Term;
  }
  return args.LastLogIndex >= last.Index;
}
