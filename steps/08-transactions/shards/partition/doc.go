// Package partition divides the keys among groups, for more keys or writes than one leader can handle.
//
// Each group is a whole cluster of step 07 and holds the keys from its split point up to the next. Each write
// goes to the group that owns its key, and the groups know nothing of each other until a transaction has keys
// in two of them: see package coordinator.
//
// This package is the groups' client, which sends each request to the group that owns its key.
// Serve and Book set up a node of a group; the code behind them is below internal/.
//
// Each group has the split points in its log, and they can move: see package rebalance.
//
//	GET  /layout   this group's rebalance.State; only the first group's shard map is sure to be the latest
//	POST /move     {"move": 1, "do": "plan", "group": "b", "from": "p"}   to a, the first group
//	               {"move": 1, "do": "freeze"}                            to b, the source
//	               {"move": 1, "do": "copy"}, then "take"                 to a, the destination
//	               {"move": 1, "do": "drop"}                              to b
//	               {"move": 1, "do": "done"}                              to a
//
// A group that was restored from a backup answers 503 until it has heard from the other groups. It may then
// disagree with them about who owns some keys: its backup may predate a move, or come from another store. In that case
// the group answers 500 for those keys, and has a "warning" in its /status. These routes resolve the disagreement:
//
//	POST /rejoin               {"group": "b"}   to b: ask the others again, and take their shard map
//	GET  /layout/aside?skip=0  the keys that b's rejoin has quarantined, at most 1,000 or 1 MiB at a time
//
// The groups also ask each other for /layout/stored and /layout/transit. Groups and their clients use these
// headers:
//
//   - Group names the group that a request is meant for. It is optional.
//   - Share, on a page of a scan, gives the group's key range and the next group: from=&next=b&to=m.
//   - Cluster names the -cluster that a request is meant for, or is "?" to ask for that name.
//   - User has the ID of the user whose nodes a request is meant for. A node of another user serves the
//     request only if the header Store, id=ID, names that node's store.
//   - "Waiting: ?" asks for an interim response (HTTP 102) once a prepared transaction has blocked the request
//     for half a second. That response's header Waiting names the transaction, in a URL-escaped sentence.
//
// A client of groups can get these additional responses:
//
//	307 other-group   another group has that key; Location says where
//	421 other-group   the same for a request that names its group, or is not for one key; fetch the shard map
//	409 too-early     the previous phase of the move has not happened
//	412 conflict      the phase is too late: another move has begun
//	503 other-cluster the node belongs to another cluster or user than the request names
//
// GET /addresses returns the addresses that a node knows for the other nodes: see Book.
package partition
