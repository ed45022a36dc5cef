"""Elections: at most one leader per term, and only one that has every committed entry."""

import time
from dataclasses import dataclass

from node import TICK, Node, Peer, Reply, Role
from server import go


@dataclass
class RequestVoteArgs:
    Term: int = 0
    CandidateID: int = 0
    LastLogIndex: int = 0
    LastLogTerm: int = 0


def request_vote(n: Node, args: RequestVoteArgs) -> Reply:
    """Give one vote per term. Success means that the vote is granted."""
    with n.mu:
        n.observe(args.Term)
        free = n.voted_for in (0, args.CandidateID)
        if args.Term < n.current_term or not free:
            return Reply(n.current_term, Success=False)
        if not up_to_date(n, args):
            return Reply(n.current_term, Success=False)
        n.persist(args.Term, args.CandidateID)
        n.reset_election_timer()
        return Reply(n.current_term, Success=True)


def run_election_timer(n: Node) -> None:
    while True:
        time.sleep(TICK)
        with n.mu:
            if n.role is Role.LEADER:
                n.reset_election_timer()
            elif time.monotonic() > n.deadline:
                become_candidate(n)


def become_candidate(n: Node) -> None:
    n.role = Role.CANDIDATE
    n.persist(n.current_term + 1, n.id)
    n.reset_election_timer()
    args = RequestVoteArgs(
        Term=n.current_term,
        CandidateID=n.id,
        LastLogIndex=n.log.last()["Index"],
        LastLogTerm=n.log.last()["Term"],
    )
    for p in n.peers:
        go(send_request_vote, n, p, args)
    n.votes = 0
    count_vote(n)  # its own


def send_request_vote(n: Node, p: Peer, args: RequestVoteArgs) -> None:
    with n.mu:
        reply = n.call_without_lock(p, "RequestVote", args)
        same_election = n.role is Role.CANDIDATE and n.current_term == args.Term
        if reply is not None and reply.Success and same_election:
            count_vote(n)


def count_vote(n: Node) -> None:
    n.votes += 1
    if n.votes == n.quorum():
        become_leader(n)


def become_leader(n: Node) -> None:
    n.role = Role.LEADER
    for p in n.peers:
        p.next_index = n.log.last()["Index"] + 1
        p.match_index = 0  # other leaders may have changed its log


def up_to_date(n: Node, args: RequestVoteArgs) -> bool:
    """Report whether a candidate's log is at least as up to date as ours.

    A committed entry is on a quorum, so a candidate that lacks it cannot win.
    """
    last = n.log.last()
    if args.LastLogTerm != last["Term"]:
        return args.LastLogTerm > last["Term"]
    return args.LastLogIndex >= last["Index"]
