// Package command is step 08's program: the nodes and the shell of step 07, with the verbs begin, commit
// and abort.
//
// The files groups*.go wrap that program for the flag -group, with which the nodes hold one shard of the
// keys, and the shell talks to all groups.
//
// # Scripts
//
// At a terminal you can correct a typo and continue. A script on a pipe cannot, so in a script a line that
// fails makes its whole transaction fail, even if that line is "begin". An "if" that does not hold fails it too.
// The shell then refuses every read and write until "commit" or "abort", and nothing is written. A refused
// commit makes the exit status 1, and so does a script that ends inside a transaction.
//
// # Groups
//
// The file that -groups names holds only the initial shard map. After that, the groups keep the current
// map in their logs. The first group in the file logs the initial map, once each other group has either
// answered or turned out not to be running. The other groups need the first group to be up when they get
// their first request.
//
// To add a group, start it with a file that lists it too. It has no keys until a move, such as
// "move c t", gives it some.
//
// All groups of a store must have the same -cluster, and refuse requests that name another. A shell
// without that flag takes the name from the first node that answers.
//
// Two users of one machine have the same default ports, and must not join each other's store by accident.
// So the nodes that a shell starts with -group refuse requests from another user's nodes and shells, unless
// those already belong to the same store or were given -cluster. Nodes that you start with -serve do not
// check the user, and requests from curl are never refused. A shell with -connect acts as the user who runs
// the nodes at that address.
//
// You need not change the file when you replace nodes. The groups tell each other where they are, and
// keep that in their logs. For lost disks and restored copies, see docs/running.md; for upgrades, docs/upgrading.md.
//
// "dump -dir DIR" prints the log of a node that is not running.
package command
