//go:build board

package main

import (
	"fmt"
	"regexp"
)

// terms matches every mention of a term, so that a board without terms can leave them out.
var terms = regexp.MustCompile(` (in|of) term \d+`)

// words returns the message that is under way, with everything that a rule looks at.
func (c *call) words() string {
	var term int
	var text string
	switch args := c.args.(type) {
	case RequestVoteArgs:
		term, text = args.Term, c.voteWords(args)
	case AppendEntriesArgs:
		term, text = args.Term, c.appendWords(args)
	}
	if c.reply != nil && c.reply.Term > term {
		term, text = c.reply.Term, "no, your term is over"
	}
	from, to := c.ends()
	return fmt.Sprintf("%s → %s in term %d: %s", from.name, to.name, term, text)
}

func (c *call) voteWords(args RequestVoteArgs) string {
	switch {
	case c.reply != nil && c.reply.Success:
		return "you have my vote"
	case c.reply != nil:
		return "no vote, " + c.refusal
	case args.LastLogIndex == 0:
		return "vote for me; my log is empty"
	}
	return fmt.Sprintf("vote for me; my log ends with entry %d of term %d", args.LastLogIndex, args.LastLogTerm)
}

func (c *call) appendWords(args AppendEntriesArgs) string {
	previous := fmt.Sprintf("entry %d of term %d", args.PrevLogIndex, args.PrevLogTerm)
	last := args.PrevLogIndex + len(args.Entries)
	switch {
	case c.reply != nil && c.reply.Success:
		return fmt.Sprint("yes, I have entry ", last)
	case c.reply != nil:
		return "no, I lack " + previous
	}

	text := "take " + span(args.PrevLogIndex+1, last)
	if c.kind == heartbeatCall {
		text = "heartbeat"
	}
	switch {
	case c.kind == entriesCall && len(args.Entries) == 0:
		text = "check that you have " + previous
	case args.PrevLogIndex > 0:
		text += " after " + previous
	case args.LeaderCommit > 0:
		text += " at the start of the log"
	}
	if args.LeaderCommit > 0 {
		text += fmt.Sprintf("; %d is committed", args.LeaderCommit)
	}
	return text
}
