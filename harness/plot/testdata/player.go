// This file takes the place of main.go in solutions/from-scratch/07. It plays the story on its
// standard input with that stage's own nodes, and prints their logs. ../story_stage.go describes the verbs.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
)

// shown is what a picture needs to know of a node.
type shown struct {
	Name    string
	Note    string
	Entries []box
	Commit  int
}

type box struct {
	Index, Term int
	Content     string
}

type player struct {
	names []string
	nodes map[string]*Node
	down  map[string]bool
	votes map[string]string // the answers in an election, while it is news
}

func main() {
	must(os.Chdir(env("DIR")))
	p := player{nodes: map[string]*Node{}, down: map[string]bool{}, votes: map[string]string{}}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		p.play(words[0], words[1:])
	}
}

func (p *player) play(verb string, args []string) {
	if verb == "write" || verb == "crash" {
		clear(p.votes)
	}
	switch verb {
	case "nodes":
		p.start(args)
	case "elect":
		p.elect(args[0], args[1:])
	case "write":
		for _, command := range args[1:] {
			p.nodes[args[0]].propose(Command{Op: "put", Key: command})
		}
	case "send":
		for _, to := range args[1:] {
			p.send(args[0], to)
		}
	case "crash":
		p.down[args[0]] = true
		p.nodes[args[0]].role = follower
	case "restart":
		p.down[args[0]] = false
	case "show":
		p.show()
	default:
		must(fmt.Errorf("a story has no verb %q", verb))
	}
}

func (p *player) start(names []string) {
	p.names = names
	for _, name := range names {
		must(os.Mkdir(name, 0o755))
		must(os.Chdir(name)) // an empty directory to start from; no node reads its files again
		n := NewNode()
		for _, other := range names {
			if other != name {
				n.peers = append(n.peers, &Peer{addr: other})
			}
		}
		p.nodes[name] = n
	}
}

func (p *player) elect(name string, voters []string) {
	c := p.nodes[name]
	term := 0
	for _, n := range p.nodes {
		term = max(term, n.currentTerm+1)
	}
	c.persist(term, myID)
	c.role = candidate
	c.votes = 1
	last := c.log.Last()
	for _, voter := range voters {
		reply := p.nodes[voter].RequestVote(RequestVoteArgs{Term: term, CandidateID: myID, LastLogIndex: last.Index, LastLogTerm: last.Term})
		p.votes[voter] = "refuses " + name
		if reply.Success {
			p.votes[voter] = "votes for " + name
			c.countVote()
		}
	}
}

func (p *player) send(from, to string) {
	l := p.nodes[from]
	reply := p.nodes[to].AppendEntries(AppendEntriesArgs{Term: l.currentTerm, Entries: l.log.From(1), LeaderCommit: l.commitIndex})
	if l.role != leader || !reply.Success {
		must(fmt.Errorf("%s does not follow %s", to, from))
	}
	for _, peer := range l.peers {
		if peer.addr == to {
			peer.matchIndex = l.log.Last().Index
		}
	}
	l.advanceCommitIndex()
}

func (p *player) show() {
	var frame []shown
	for _, name := range p.names {
		n := p.nodes[name]
		note := p.votes[name]
		switch {
		case p.down[name]:
			note = "down"
		case n.role == leader:
			note = fmt.Sprintf("leads t%d", n.currentTerm)
		case n.role == candidate:
			note = fmt.Sprintf("asks for t%d", n.currentTerm)
		}
		var boxes []box
		for _, e := range n.log.From(1) {
			boxes = append(boxes, box{e.Index, e.Term, e.Command.Key})
		}
		frame = append(frame, shown{name, note, boxes, n.commitIndex})
	}
	clear(p.votes)
	_, err := os.Stdout.Write(toJSON(frame))
	must(err)
}
