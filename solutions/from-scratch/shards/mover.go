package main

import (
	"encoding/json"
	"os"
	"strings"
)

// Plan is a shard's latest move. The shard map is an ordinary store, with a plan for each shard.
type Plan struct {
	Move     int
	From, To string
	Done     bool
}

type MoveArgs struct {
	Shard, To string
}

// Move brings a shard to a group. All that it knows is in the shard map.
func (n *Node) Move(body json.RawMessage) Result {
	var args MoveArgs
	if json.Unmarshal(body, &args) != nil || !isShard(args.Shard) || nodesOf(args.To) == nil {
		return Result{Status: BadRequest}
	}
	for {
		plan := Plan{To: "a", Done: true} // where every shard begins
		read := n.Execute(Command{Op: "get", Key: args.Shard})
		if read.Status != NotFound && json.Unmarshal(read.Value, &plan) != nil {
			return Result{Status: Unknown} // this node does not lead, for instance
		}
		switch {
		case !plan.Done: // our own, or a mover's that may be dead
			if !carryOut(args.Shard, plan) {
				return Result{Status: Unknown}
			}
			plan.Done = true
		case plan.To != args.To: // write it down first, so that anyone can finish it
			plan = Plan{Move: plan.Move + 1, From: plan.To, To: args.To}
		default:
			return confirm(args)
		}
		// If another mover was faster, this fails, and the next round reads what it wrote.
		n.Execute(Command{Op: "put", Key: args.Shard, Value: toJSON(plan), IfVersion: &read.Version})
	}
}

// confirm answers 200 only if the group itself says that it serves the shard. The map may be wrong.
func confirm(args MoveArgs) Result {
	if ask(args.To, Step{Do: "check", Shard: args.Shard}, nil).Status != OK {
		return Result{Status: Unknown}
	}
	return Result{Status: OK}
}

// carryOut sends the three phases, and reports whether the move is over.
func carryOut(shard string, plan Plan) bool {
	result := ask(plan.From, Step{"freeze", shard, plan.Move}, nil)
	if result.Status == Superseded { // the source is past its freeze, so the shard has arrived
		return true
	}
	if result.Status == OK {
		result = ask(plan.To, Step{"install", shard, plan.Move}, result.Value)
	}
	if result.Status == OK {
		result = ask(plan.From, Step{"drop", shard, plan.Move}, nil)
	}
	return result.Status == OK
}

// ask sends a phase to one node of a group after another, until the leader answers.
func ask(name string, step Step, value []byte) Result {
	args := AddressedStep{StepArgs{step, value}, name}
	for _, addr := range nodesOf(name) {
		var result Result
		if rpc(addr, "Step", args, &result) && result.Status != NotLeader && result.Status != WrongGroup {
			return result
		}
	}
	return Result{Status: Unknown}
}

// nodesOf reads ROUTES=a=127.0.0.1:7071,a=127.0.0.1:7072,b=127.0.0.1:7081.
func nodesOf(name string) (addrs []string) {
	for route := range strings.SplitSeq(os.Getenv("ROUTES"), ",") {
		if owner, addr, ok := strings.Cut(route, "="); ok && owner == name {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}
