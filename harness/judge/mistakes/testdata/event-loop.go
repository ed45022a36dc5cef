package main

import (
	"encoding/json"
	"errors"
	"path/filepath"

	"store/kv"
	"store/raft"
	"store/wal"
)

func main() {
	disk, records, err := wal.Open(filepath.Join(env("DIR"), "raft.log"))
	must(err)
	node, err := raft.New(raft.Config{ID: myID, Peers: peerAddrs, Disk: disk, Records: records, Call: rpc}, kv.New())
	must(err)
	go func() { must(node.Run()) }()

	handle("RequestVote", node.RequestVote)
	handle("AppendEntries", node.AppendEntries)
	handle("InstallSnapshot", node.InstallSnapshot)
	serve(func(cmd Command) Result {
		data, err := json.Marshal(cmd)
		must(err)
		return toResult(node.Submit(data))
	})
}

func toResult(answer kv.Answer, err error) Result {
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return Result{Status: NotLeader}
	case err != nil:
		return Result{Status: Unknown}
	}
	result := Result{Status: answer.Status, Version: answer.Version, Value: answer.Value, More: answer.More}
	for _, pair := range answer.Pairs {
		result.Items = append(result.Items, Item(pair))
	}
	return result
}
