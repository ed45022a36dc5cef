package main

import "zeyrho/harness/site/svg"

// drawStore returns the store that the reader builds in docs/from-scratch, with the part that a page adds lit.
// Every part has the same place on every page.
func drawStore(page string) string {
	c := &canvas{page: page}
	c.clientAndNode()
	c.builtIn("02", c.lock)
	c.builtIn("01", c.http)
	c.builtIn("01", c.stateMachine)
	c.builtIn("03", c.sessions)
	c.builtIn("04", c.log)
	c.builtIn("05", c.replication)
	c.builtIn("06", c.snapshot)
	c.builtIn("07", c.election)
	c.builtIn("08", c.transactions)
	c.builtIn("members", c.members)
	c.builtIn("shards", c.shards)
	c.legend()
	style := storeStyle
	if page == finished {
		style += finishedStyle
	}
	return svg.File(360, 580, storeTitle(page), style, c.body.String())
}

func storeTitle(page string) string {
	switch {
	case page == finished:
		return "The finished store, and the stage that builds each part"
	case isStage(page):
		return "The finished store, with what stage " + page + " adds marked as new"
	}
	return "The finished store, with the " + page + " marked as new"
}

func (c *canvas) clientAndNode() {
	c.rect("node", box{4, 62, 352, 332})
	name := "your program"
	if c.has("05") {
		name = "n1, the leader"
	}
	c.text("head", 6, 55, "start", name)
	c.rect("box", box{172, 4, 100, 24})
	c.text("head", 222, 21, "middle", "Client")
	c.arrow(204, 29, 204, 46)
	c.arrow(240, 47, 240, 30)
}

func (c *canvas) http() {
	b := box{114, 49, 216, 26}
	c.rect("box part", b)
	c.text("head", 172, 67, "start", "HTTP")
	c.code(220, 67, "start", "http.go", "http.go serve")
	c.badge(b)
	x := 216.0 // without a log, a command goes straight to the state machine
	if c.has("04") {
		x = 123
	}
	c.arrow(x, 77, x, 133)
	c.code(x+8, 96, "start", "Command", "http.go Command")
	c.arrow(298, 135, 298, 78)
	c.code(306, 96, "start", "Result", "http.go Result")
}

func (c *canvas) lock() {
	c.rect("frame", box{11, 112, 338, 275})
	b := box{11, 97, 104, 28}
	c.rect("box part", b)
	c.text("head", 17, 117, "start", "Lock")
	c.code(57, 117, "start", "node.go", "node.go Node")
	c.badge(b)
}

func (c *canvas) stateMachine() {
	c.rect("frame", box{192, 136, 150, 190})
	c.text("note", 199, 153, "start", "state machine")
	c.code(335, 153, "end", "Store", "store.go Store")
	c.part(box{199, 223, 136, 40}, "Map", "store.go", "Store.Apply")
}

func (c *canvas) sessions() {
	c.part(box{199, 167, 136, 40}, "Session table", "session.go", "Store.ApplyOnce")
	c.arrow(267, 209, 267, 220)
}

func (c *canvas) transactions() {
	c.part(box{199, 279, 136, 40}, "Transactions", "txn.go", "Store.transact")
	c.arrow(267, 277, 267, 266)
}

// log draws the file with a line for each entry. The snapshot is the first of them.
func (c *canvas) log() {
	c.part(box{19, 136, 148, 130}, "Log, on disk", "wal.go", "Log")
	for i, entry := range []string{"put seats 40", "put seats 39"} {
		y := float64(221 + 20*i)
		c.rect("box small", box{26, y, 134, 17})
		c.text("code", 34, y+13, "start", entry)
	}
	c.arrow(169, 187, 196, 187)
}

func (c *canvas) snapshot() {
	c.part(box{26, 177, 134, 40}, "Snapshot", "snapshot.go", "Node.compact")
	c.code(48, 425, "start", "InstallSnapshot", "snapshot.go Node.InstallSnapshot")
}

func (c *canvas) replication() {
	c.part(box{19, 286, 148, 40}, "Replication", "replication.go", "Node.replicate")
	c.exchange(93, 269, 93, 283)
	c.exchange(39, 329, 39, 431)
	c.code(48, 410, "start", "AppendEntries", "replication.go Node.AppendEntries")
	c.rect("node", box{4, 434, 352, 44})
	c.text("head", 12, 452, "start", "Followers")
	c.text("note", 12, 468, "start", "same program, own disks")
	c.chip(box{192, 444, 44, 24}, "n2")
	c.chip(box{245, 444, 44, 24}, "n3")
}

func (c *canvas) election() {
	c.part(box{206, 340, 136, 40}, "Election", "election.go", "Node.becomeCandidate")
	c.exchange(322, 383, 322, 431)
	c.code(313, 417, "end", "RequestVote", "election.go Node.RequestVote")
}

// members stands between replication and election, because it says who counts in both quorums.
func (c *canvas) members() {
	c.part(box{62, 340, 122, 40}, "Members", "members.go", "Node.members")
	c.arrow(93, 338, 93, 329)
	c.arrow(186, 360, 203, 360)
	c.rect("box", box{298, 444, 44, 24})
	c.text("", 320, 460, "middle", "n4")
}

func (c *canvas) shards() {
	c.part(box{4, 494, 350, 54}, "Shards", "shard.go", "Store.serves")
	c.code(12, 541, "start", "mover.go", "mover.go Node.Move")
	c.chip(box{104, 503, 80, 24}, "group a")
	c.text("note", 144, 541, "middle", "all of the above")
	c.exchange(188, 518, 238, 518)
	c.code(213, 511, "middle", "Move", "mover.go Node.Move")
	c.chip(box{242, 503, 80, 24}, "group b")
	c.text("note", 282, 541, "middle", "the same again")
}

func (c *canvas) legend() {
	if c.page == finished {
		c.text("note", 180, 570, "middle", "01 to 08 are the stages. + comes after them.")
		return
	}
	for i, key := range []struct {
		look look
		word string
	}{{lit, "new here"}, {built, "built"}, {later, "not yet"}} {
		x := float64(50 + 100*i)
		c.group(key.look, func() { c.rect("box", box{x, 559, 22, 14}) })
		c.text("note", x+29, 570, "start", key.word)
	}
}
