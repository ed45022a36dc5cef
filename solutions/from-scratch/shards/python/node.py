"""A node: its state, how it replicates and cuts its log, and how it elects a leader."""

import base64
import json
import math
import random
import sys
import threading
import time
from dataclasses import asdict, dataclass
from enum import Enum, auto
from queue import Empty, Queue

from messages import (
    AppendEntriesArgs,
    InstallSnapshotArgs,
    Reply,
    RequestVoteArgs,
    batch,
    read_entries,
    read_snapshot,
)
from owner import SHARD_MAP, UNSHARDED, begins_with_every_shard, is_group, started_as
from parcel import MAX_PARCEL
from schema import checked
from server import (
    BAD_REQUEST,
    NO_SESSION,
    NOT_LEADER,
    OK,
    UNKNOWN,
    Command,
    Result,
    go,
    parse_object,
    rpc,
    to_json,
    utf8,
)
from shard import GROUP, WRONG_GROUP, is_shard, writes_plan
from store import Store
from wal import Entry, Log, read_file, replace_file

TICK = 0.01  # how often a node looks for something to do, in seconds
HEARTBEAT = 0.05  # how long a leader may stay silent
ELECTION_TIMEOUT = 0.4
MIN_STEP = 64  # the fewest entries that a leader goes back after a refusal
SNAPSHOT_EVERY = 100  # entries; few, so that you see it happen


class Role(Enum):
    FOLLOWER = auto()
    CANDIDATE = auto()
    LEADER = auto()


@dataclass
class Peer:
    """What the leader knows about another node."""

    addr: str
    next_index: int  # the next entry to send it: a guess
    match_index: int = 0  # the last entry known to be on its disk
    silent: bool = False  # whether the last call got no reply
    refused_at: float = -math.inf  # when it last refused a snapshot


class Node:
    """One running copy of the store.

    A method that a request or a thread begins with takes mu. The others expect it to be held.
    """

    def __init__(self, my_id: int, peer_addrs: list[str]) -> None:
        self.id = my_id
        self.mu = threading.Lock()  # guards everything below
        self.store = Store()
        self.log = Log()  # No replay: its last entries may not be committed. A quorum will tell.

        self.commit_index = 0  # entries up to here are on a quorum of disks, and applied
        self.waiting: dict[int, Queue[Result]] = {}  # clients, by the index of their entry

        self.role = Role.FOLLOWER
        self.peers = [Peer(addr, self.log.last()["Index"] + 1) for addr in peer_addrs]

        self.current_term = 0  # the latest term that this node has seen; on disk
        self.voted_for = 0  # who has its vote in that term, or 0; on disk
        self.votes = 0  # how many it has received, as a candidate
        self.deadline = 0.0  # when it gives up waiting for a leader

        self.met_stranger = False  # whether it has warned of a peer in another group

        self.restore_snapshot()
        self.restore_vote()
        self.reset_election_timer()

    # Commands: into the log, and from there into the store.

    def execute(self, cmd: Command) -> Result:
        """Wait until the command is committed.

        Reads go through the log too: only a quorum can confirm that this store is up to date.
        """
        try:
            return self.propose(cmd).get(timeout=5)
        except Empty:
            return Result(Status=UNKNOWN)  # not "failed": the entry may yet commit

    def propose(self, cmd: Command) -> Queue[Result]:
        """Put a command into the leader's log. Its result comes once it is committed."""
        with self.mu:
            done: Queue[Result] = Queue(1)
            if self.role is not Role.LEADER:
                done.put(Result(Status=NOT_LEADER))
                return done
            index = self.log.last()["Index"] + 1
            self.log.append([Entry(Index=index, Term=self.current_term, Command=cmd)])
            self.waiting[index] = done
            self.advance_commit_index()  # a node on its own is a quorum
            return done

    def commit(self, index: int) -> None:
        """Apply the entries up to index, and answer the clients that wait for them."""
        while self.commit_index < index:
            self.commit_index += 1
            result = self.store.apply_once(self.log.at(self.commit_index)["Command"])
            if self.commit_index in self.waiting:
                self.waiting.pop(self.commit_index).put(result)
        self.compact()

    # Replication: the leader copies its log to the followers, and commits what a quorum has.

    def append_entries(self, args: AppendEntriesArgs) -> Reply:
        """Take entries, on a follower. Success means: my disk has your log up to these entries."""
        with self.mu:
            if self.is_stranger(args.Group):
                return Reply()
            if not self.follow(args.Term):
                return Reply(self.current_term, Success=False)
            if not self.log.has(args.PrevLogIndex, args.PrevLogTerm):
                return Reply(self.current_term, Success=False)  # a gap, or another leader's entry
            entries = read_entries(args.Entries, args.PrevLogIndex + 1)
            if entries is None:
                return Reply(self.current_term, Success=False)
            for i, e in enumerate(entries):  # a message may come late or twice: skip what we have
                if not self.log.has(e["Index"], e["Term"]):
                    self.log.truncate(e["Index"])  # left by a deposed leader, and never committed
                    self.log.append(entries[i:])
                    break
            last_new = args.PrevLogIndex + len(entries)  # the message vouches for nothing later
            self.commit(min(args.LeaderCommit, last_new))
            return Reply(self.current_term, Success=True)

    def replicate(self, p: Peer) -> None:
        """Send a follower what it may lack, one message at a time."""
        while True:
            time.sleep(TICK)
            with self.mu:
                is_behind = p.match_index < self.log.last()["Index"]
                # Entries are costly to encode, so a silent peer must first answer a heartbeat.
                if self.role is Role.LEADER and is_behind and not p.silent:
                    self.send_entries(p)

    def keep_in_touch(self, p: Peer) -> None:
        """Send heartbeats. Wait for no reply, so that a late reply holds up none of them."""
        while True:
            time.sleep(HEARTBEAT)
            if self.role is Role.LEADER:  # a thread costs time; it checks again, under the lock
                go(self.send_heartbeat, p)

    def send_heartbeat(self, p: Peer) -> None:
        """Tell a follower that its leader is alive, and what is committed."""
        with self.mu:
            if self.role is not Role.LEADER:
                return
            args = AppendEntriesArgs(Term=self.current_term, LeaderCommit=self.commit_index)
            args.Group = GROUP
            if p.match_index >= self.log.first()["Index"]:  # otherwise 0, which fits every log
                args.PrevLogIndex = p.match_index  # it may commit only what it is known to have
                args.PrevLogTerm = self.log.at(p.match_index)["Term"]
            self.call_without_lock(p, "AppendEntries", args)

    def send_entries(self, p: Peer) -> None:
        """Send one AppendEntries, and learn from the reply."""
        if p.next_index <= self.log.first()["Index"]:  # what it lacks is no longer in the log
            self.send_snapshot(p)
            return
        prev = self.log.at(p.next_index - 1)
        entries = batch(self.log.from_(p.next_index))
        args = AppendEntriesArgs(
            Term=self.current_term,
            PrevLogIndex=prev["Index"],
            PrevLogTerm=prev["Term"],
            Entries=entries,
            LeaderCommit=self.commit_index,
            Group=GROUP,
        )
        reply = self.call_without_lock(p, "AppendEntries", args)
        if reply is None:
            return  # replicate tries again
        if not reply.Success:  # a wrong guess: go back, twice as far each time. Too far is harmless
            step = MIN_STEP + (self.log.last()["Index"] - prev["Index"])
            p.next_index = max(1, p.next_index - step)
            return
        p.match_index = prev["Index"] + len(entries)  # what was sent: the log may have grown since
        p.next_index = p.match_index + 1
        self.advance_commit_index()

    def call_without_lock(self, p: Peer, name: str, args: object) -> Reply | None:
        """Send a message, and let go of the lock meanwhile: a dead peer must not hold up the node.

        Return None if no reply came.
        """
        term = self.current_term
        self.mu.release()
        try:
            reply = rpc(p.addr, name, args, Reply)
        finally:
            self.mu.acquire()
        p.silent = reply is None
        if reply is not None:
            self.observe(reply.Term)
        if self.current_term != term:  # a reply to an earlier term means nothing now
            return None
        return reply

    def advance_commit_index(self) -> None:
        """Commit the entries that are on a quorum of disks."""
        for index in range(self.commit_index + 1, self.log.last()["Index"] + 1):
            copies = 1 + sum(p.match_index >= index for p in self.peers)  # 1 is the leader's own
            # An entry of an earlier term can be overwritten even on a quorum (figure 8 of the
            # Raft paper). It is committed only along with a later entry of this term.
            if copies >= self.quorum() and self.log.at(index)["Term"] == self.current_term:
                self.commit(index)

    def quorum(self) -> int:
        """Return more than half of the nodes, so any two quorums have a node in common."""
        nodes = len(self.peers) + 1
        return nodes // 2 + 1

    # Snapshots: cut the log, and bring back a follower that needs what was cut.

    def compact(self) -> None:
        """Replace the committed entries with their outcome: a snapshot of the store.

        The snapshot becomes the log's first entry, so no crash can come between saving and cutting.
        """
        if self.commit_index - self.log.first()["Index"] < SNAPSHOT_EVERY:
            return
        first = Entry(  # a new entry: another thread may be sending the old one
            Index=self.commit_index,
            Term=self.log.at(self.commit_index)["Term"],
            Command=Command(Op=""),
            Snapshot=asdict(self.store),  # a deep copy, with the version and the sessions
        )
        self.log.replace([first, *self.log.from_(self.commit_index + 1)])

    def restore_snapshot(self) -> None:
        """Set the store to what it was at the log's first entry."""
        first = self.log.first()
        self.store = Store(**checked(Store, first.get("Snapshot", {})))  # checked makes a copy
        self.commit_index = first["Index"]

    def send_snapshot(self, p: Peer) -> None:
        if time.monotonic() - p.refused_at < 1:  # it would only refuse again
            return
        first = self.log.first()
        args = InstallSnapshotArgs(Term=self.current_term, LastIncluded=first, Group=GROUP)
        reply = self.call_without_lock(p, "InstallSnapshot", args)
        if reply is not None and not reply.Success:
            p.refused_at = time.monotonic()
        if reply is not None and reply.Success:
            p.match_index = first["Index"]
            p.next_index = first["Index"] + 1

    def install_snapshot(self, args: InstallSnapshotArgs) -> Reply:
        """Take a snapshot from the leader, on a follower that is too far behind for AppendEntries.

        Success means the same: my disk has your log up to this entry.
        """
        snapshot = read_snapshot(args.LastIncluded)  # slow, so not under the lock
        with self.mu:
            if self.is_stranger(args.Group):
                return Reply()
            if not self.follow(args.Term):
                return Reply(self.current_term, Success=False)
            if snapshot is None:
                return Reply(self.current_term, Success=False)
            first, store = snapshot
            # A snapshot that comes late must not wipe out entries that we have acknowledged since.
            if not self.log.has(first["Index"], first["Term"]):
                self.log.replace([first])
                self.store = store
                self.commit_index = first["Index"]
            return Reply(self.current_term, Success=True)

    # Elections: at most one leader per term, and only one that has every committed entry.

    def persist(self, term: int, voted_for: int) -> None:
        """Save the vote before any message: a node that forgot it could vote twice in a term."""
        replace_file("vote", to_json([term, voted_for]))
        self.current_term = term
        self.voted_for = voted_for

    def restore_vote(self) -> None:
        data = read_file("vote")
        if data is None:  # the first start: term 0, and no vote
            return
        self.current_term, self.voted_for = json.loads(data)

    def reset_election_timer(self) -> None:
        """Draw lots, so that two nodes rarely become candidates at the same moment."""
        self.deadline = time.monotonic() + random.uniform(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT)

    def observe(self, term: int) -> None:
        """Apply the rule for every message: whoever sees a later term becomes a follower in it."""
        if term <= self.current_term:
            return
        self.role = Role.FOLLOWER
        self.persist(term, 0)
        for done in self.waiting.values():
            done.put(Result(Status=UNKNOWN))  # the next leader may keep its entry, or replace it
        self.waiting.clear()

    def follow(self, term: int) -> bool:
        """Accept the sender of a message as the leader, unless its term is over."""
        if term < self.current_term:
            return False
        self.observe(term)
        self.role = Role.FOLLOWER  # a candidate in this term has lost
        self.reset_election_timer()
        return True

    def request_vote(self, args: RequestVoteArgs) -> Reply:
        """Give one vote per term. Success means that the vote is granted."""
        with self.mu:
            if self.is_stranger(args.Group):
                return Reply()
            self.observe(args.Term)
            free = self.voted_for in (0, args.CandidateID)
            if args.Term < self.current_term or not free:
                return Reply(self.current_term, Success=False)
            if not self.up_to_date(args):
                return Reply(self.current_term, Success=False)
            self.persist(args.Term, args.CandidateID)
            self.reset_election_timer()
            return Reply(self.current_term, Success=True)

    def up_to_date(self, args: RequestVoteArgs) -> bool:
        """Report whether a candidate's log is at least as up to date as ours.

        A committed entry is on a quorum, so a candidate that lacks it cannot win.
        """
        last = self.log.last()
        if args.LastLogTerm != last["Term"]:
            return args.LastLogTerm > last["Term"]
        return args.LastLogIndex >= last["Index"]

    def run_election_timer(self) -> None:
        while True:
            time.sleep(TICK)
            with self.mu:
                if self.role is Role.LEADER:
                    self.reset_election_timer()
                elif time.monotonic() > self.deadline:
                    self.become_candidate()

    def become_candidate(self) -> None:
        self.role = Role.CANDIDATE
        self.persist(self.current_term + 1, self.id)
        self.reset_election_timer()
        args = RequestVoteArgs(
            Term=self.current_term,
            CandidateID=self.id,
            LastLogIndex=self.log.last()["Index"],
            LastLogTerm=self.log.last()["Term"],
            Group=GROUP,
        )
        for p in self.peers:
            go(self.send_request_vote, p, args)
        self.votes = 0
        self.count_vote()  # its own

    def send_request_vote(self, p: Peer, args: RequestVoteArgs) -> None:
        with self.mu:
            reply = self.call_without_lock(p, "RequestVote", args)
            same_election = self.role is Role.CANDIDATE and self.current_term == args.Term
            if reply is not None and reply.Success and same_election:
                self.count_vote()

    def count_vote(self) -> None:
        self.votes += 1
        if self.votes == self.quorum():
            self.become_leader()

    def become_leader(self) -> None:
        self.role = Role.LEADER
        for p in self.peers:
            p.next_index = self.log.last()["Index"] + 1
            p.match_index = 0  # other leaders may have changed its log

    # Shards: how phases and clients' commands get into a group's log, and whose log it is.

    def execute_step(self, body: bytes) -> Result:
        if not GROUP:  # a store without a group keeps all its keys
            return Result(Status=BAD_REQUEST)
        if len(body) > 4 * MAX_PARCEL:  # no follower would get it in time
            return Result(Status=BAD_REQUEST)
        try:
            fields = parse_object(utf8(body))
        except (ValueError, RecursionError):
            return Result(Status=BAD_REQUEST)

        meant_for, shard = fields.get("Group"), fields.get("Shard")
        if isinstance(meant_for, str) and meant_for not in ("", GROUP):
            warning = f"a step for group {meant_for!r} has come to group {GROUP!r}"
            print(f"{warning}. Correct ROUTES at the shard map", file=sys.stderr)
            return Result(Status=WRONG_GROUP)
        if fields.get("Do") == "check" and is_shard(shard):
            read = Command(Op="list", Key=shard, After="", Limit=1)  # 200 only where it is served
            return Result(Status=self.execute(read)["Status"])
        return self.execute(Command(Op="step", Value=base64.b64encode(body).decode()))

    def execute_in_group(self, cmd: Command) -> Result:
        """Execute a client's command, even if its session was opened at another group.

        The open is an entry of its own: an old entry that got 410 must get it in every replay.
        """
        if started_as() == SHARD_MAP and writes_plan(cmd):
            return Result(Status=BAD_REQUEST)
        if cmd.get("Session") == "":  # all clients whose POST /sessions failed would share it
            return Result(Status=NO_SESSION)
        result = self.execute(cmd)
        if not GROUP or result["Status"] != NO_SESSION:
            return result
        opened = self.execute(Command(Op="open", Session=cmd.get("Session", "")))
        return self.execute(cmd) if opened["Status"] == OK else opened

    def is_stranger(self, theirs: str) -> bool:
        """Report whether a message comes from a node of another group."""
        if theirs != GROUP and not self.met_stranger:
            self.met_stranger = True
            warning = f'this node has GROUP="{GROUP}", and ignores a peer with GROUP="{theirs}"'
            print(f"{warning}. Correct GROUP or PEERS", file=sys.stderr)
        return theirs != GROUP

    def claim(self, owner: str) -> None:
        """Write owner into the log's first entry, where every replay begins, or end the program.

        This must run before any entry is applied.
        """
        had = self.store.owner
        if had == owner:
            return
        is_empty = self.log.last()["Index"] == 0  # no entry can change its meaning
        serves_the_same = had == UNSHARDED and begins_with_every_shard(owner)
        if not is_empty:
            started = f"but this node was started as {owner}"
            if had and not serves_the_same:
                sys.exit(f"DIR belongs to {had}, {started}. Correct GROUP and ROUTES, or DIR")
            if not is_group(owner) and self.has_steps():
                sys.exit(f"DIR belongs to a group, {started}. Set GROUP as it was, or correct DIR")
            # We must believe the operator, but leave a way back: this start may yet fail.
            replace_file("wal.old", read_file("wal") or b"")
            undo = "If that is wrong, stop this node and rename wal.old to wal"
            print(f"DIR now belongs to {owner}. {undo}", file=sys.stderr)

        self.store.owner = owner
        entries = self.log.from_(self.log.first()["Index"])
        entries[0] = entries[0].copy()
        entries[0]["Snapshot"] = asdict(self.store)
        self.log.replace(entries)

    def has_steps(self) -> bool:
        """Report whether a phase has ever got into this log. Only a group lets one in."""
        entries = self.log.from_(self.log.first()["Index"])
        return bool(self.store.steps) or any(e["Command"]["Op"] == "step" for e in entries)
