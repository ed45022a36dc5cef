package raft

import "encoding/json"

// Entry is an entry of the log. In a snapshot, Data is the state after that entry.
type Entry struct {
	Index int             `json:"index"`
	Term  int             `json:"term"`
	Data  json.RawMessage `json:"data,omitempty"` // empty in a leader's no-op
}

// VoteRequest holds the arguments of RequestVote.
type VoteRequest struct {
	Term         int `json:"term"`
	CandidateID  int `json:"candidateId"`
	LastLogIndex int `json:"lastLogIndex"`
	LastLogTerm  int `json:"lastLogTerm"`
}

// AppendRequest holds the arguments of AppendEntries.
type AppendRequest struct {
	Term         int     `json:"term"`
	LeaderID     int     `json:"leaderId"`
	PrevLogIndex int     `json:"prevLogIndex"`
	PrevLogTerm  int     `json:"prevLogTerm"`
	Entries      []Entry `json:"entries"`
	LeaderCommit int     `json:"leaderCommit"`
}

// SnapshotRequest holds the arguments of InstallSnapshot.
type SnapshotRequest struct {
	Term         int   `json:"term"`
	LeaderID     int   `json:"leaderId"`
	LastIncluded Entry `json:"lastIncluded"`
}

// Response answers any request.
type Response struct {
	Term    int  `json:"term"`
	Success bool `json:"success"`

	// A follower whose log does not match says which term it has there, and where that term begins.
	// If its log is too short, the term is 0 and the index is the first that it lacks.
	ConflictTerm  int `json:"conflictTerm,omitempty"`
	ConflictIndex int `json:"conflictIndex,omitempty"`
}
