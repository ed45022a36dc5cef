// This file takes the place of main.go in solutions/from-scratch/07. It plays the story on its
// standard input with that stage's own nodes, and prints their logs. ../story_from_scratch.go describes the verbs.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// shown is what a picture needs to know of a node.
type shown struct {
	Name    string
	Role    string
	Term    int
	Entries []box
	Commit  int
	CutOff  bool
	message
}

type message struct{ To, Says string }

type box struct {
	Index, Term int
	Content     string
}

type player struct {
	names  []string
	nodes  map[string]*Node
	down   map[string]bool
	cutOff string
	said   map[string]message // by sender, while it is news
}

func main() {
	must(os.Chdir(env("DIR")))
	p := player{nodes: map[string]*Node{}, down: map[string]bool{}, said: map[string]message{}}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		p.play(words[0], words[1:])
	}
}

func (p *player) play(verb string, args []string) {
	if verb == "write" || verb == "crash" {
		clear(p.said)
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
			if !p.send(args[0], to, 0) {
				must(fmt.Errorf("%s does not follow %s", to, args[0]))
			}
		}
	case "offer":
		after, err := strconv.Atoi(args[2])
		must(err)
		p.offer(args[0], args[1], after)
	case "cut":
		p.cutOff = args[0]
	case "heal":
		p.cutOff = ""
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
		reply := p.reach(name, voter).RequestVote(RequestVoteArgs{Term: term, CandidateID: myID, LastLogIndex: last.Index, LastLogTerm: last.Term})
		p.said[voter] = message{name, "no vote"}
		if reply.Success {
			p.said[voter] = message{name, "my vote"}
			c.countVote()
		}
	}
}

// reach returns the receiver of a message, which must be able to arrive.
func (p *player) reach(from, to string) *Node {
	if p.down[from] || p.down[to] || p.cutOff == from || p.cutOff == to {
		must(fmt.Errorf("%s cannot reach %s", from, to))
	}
	return p.nodes[to]
}

func (p *player) offer(from, to string, after int) {
	p.said[from] = message{to, fmt.Sprintf("append after entry %d of t%d", after, p.nodes[from].log.At(after).Term)}
	if after == 0 {
		p.said[from] = message{to, "append from the start"}
	}
	p.said[to] = message{from, "no"}
	if p.send(from, to, after) {
		p.said[to] = message{from, "success"}
	}
}

// send reports whether a node accepts the leader's entries after an index.
func (p *player) send(from, to string, after int) bool {
	l := p.nodes[from]
	reply := p.reach(from, to).AppendEntries(AppendEntriesArgs{
		Term:         l.currentTerm,
		PrevLogIndex: after,
		PrevLogTerm:  l.log.At(after).Term,
		Entries:      l.log.From(after + 1),
		LeaderCommit: l.commitIndex,
	})
	if l.role != leader || !reply.Success {
		return false
	}
	for _, peer := range l.peers {
		if peer.addr == to {
			peer.matchIndex = l.log.Last().Index
		}
	}
	l.advanceCommitIndex()
	return true
}

func (p *player) show() {
	var frame []shown
	for _, name := range p.names {
		n := p.nodes[name]
		role := ""
		switch {
		case p.down[name]:
			role = "down"
		case n.role == leader:
			role = "leads"
		case n.role == candidate:
			role = "asks"
		}
		var boxes []box
		for _, e := range n.log.From(1) {
			boxes = append(boxes, box{e.Index, e.Term, e.Command.Key})
		}
		frame = append(frame, shown{name, role, n.currentTerm, boxes, n.commitIndex, p.cutOff == name, p.said[name]})
	}
	clear(p.said)
	_, err := os.Stdout.Write(toJSON(frame))
	must(err)
}
