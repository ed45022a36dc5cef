//go:build solution

package main

import (
	"encoding/json"
	"log"
)

// routesVariable names the variable in which this node finds the groups.
func routesVariable() string {
	if group != "" {
		return "PRIMARIES"
	}
	return "ROUTES"
}

// tell sends a part to a group, and returns the status.
func tell(name string, args PartArgs) int {
	args.Group = name
	return call(name, "Part", args).Status
}

// checkNames returns OK unless the groups that a part names show that somebody's routes are wrong.
func checkNames(body json.RawMessage) int {
	var args PartArgs
	json.Unmarshal(body, &args) // part refuses what is malformed

	if args.Group != "" && args.Group != group { // any other group would agree to an abort
		log.Printf("a part for group %q has come to group %q. Correct ROUTES or PRIMARIES", args.Group, group)
		return WrongGroup
	}
	if args.Primary != "" && nodesOf(args.Primary) == nil { // nobody could clear its locks
		log.Printf("a prepare names the primary %q. Add that group to PRIMARIES", args.Primary)
		return BadRequest
	}
	return OK
}
