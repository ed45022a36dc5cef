package sharding

import (
	"fmt"
	"strings"

	"zeyrho/harness/judge/parts/testbed"
	"zeyrho/harness/rig/edgecase"
)

// This file holds the tests of tasks 1 to 5, each about single steps. A test may only need the
// tasks up to its own.

func wrongGroupRefuses(m *model) {
	m.start(1, 1)
	m.put("tom")
	m.get(m.groups[0], "tom")
	m.checkRefusals(m.groups[1], "tom")
}

func oneMove(m *model) {
	a, b := m.start(1, 1)
	m.put("ann")
	m.put("tom")
	m.freeze("t")
	m.checkRefusals(a, "tom")
	m.check("tom", "ann")
	m.listAll(a)
	m.install("t", b)
	m.check("tom", "ann")
	m.drop("t", 1)
	m.checkRefusals(a, "tom")
	m.check("tom", "ann")
	m.put("tom")
	m.check("tom")

	m.Suspect("A transaction needs all of its keys. Check them before you write the first.", func() {
		for _, g := range m.groups {
			m.send(g, txnOf(testbed.Txn{Put: map[string]string{"ann": "1", "tom": "1"}}))
			m.send(g, txnOf(testbed.Txn{If: map[string]int{"tim": 0}, Put: map[string]string{"ann": "2"}}))
			m.send(g, txnOf(testbed.Txn{If: map[string]int{"amy": 0}, Put: map[string]string{"tom": "2"}}))
		}
		m.check("tom", "ann")
	})

	m.NewNarrative()
	m.move("e", b) // an empty shard
	m.put("eve")
	m.put("ben")
	m.move("b", b)
	m.check("ben", "eve", "tom", "ann")
	m.moveOddKeys(a, b)
	m.checkDropsFreeTheDisk(a)
}

// moveOddKeys moves keys and values that are easy to mangle on the way.
func (m *model) moveOddKeys(a, b *testbed.Group) {
	m.NewNarrative()
	m.Suspect("A value is any bytes, and may be empty or large. The parcel must carry it unchanged.", func() {
		keys := []string{"v"}
		m.send(a, putOf("v", strings.Repeat("0123456789", edgecase.AboveBuffer/10)))
		for i, value := range edgecase.Values() {
			key := fmt.Sprint("v", i)
			m.send(a, putOf(key, value))
			keys = append(keys, key)
		}
		m.move("v", b)
		for _, key := range keys {
			m.get(b, key)
		}
		m.list(b, "v")
	})

	m.NewNarrative()
	m.putMany(m.shardOf("m"), 300)
	m.move("m", b)
	m.look(m.shardOf("m"))

	for _, pair := range [][2]string{{"über", "öl"}, {"🦊s", "🦉s"}, {"Kim", "kim"}} {
		m.NewNarrative()
		m.Suspect("A shard is a key's first character: a whole Unicode code point, as it is. It is not a byte, or half of a UTF-16 pair.", func() {
			m.put(pair[0])
			m.put(pair[1])
			m.move(m.shardOf(pair[0]).name, b)
			m.check(pair[:]...)
		})
	}
}

func shardsRestart(m *model) {
	a, b := m.start(anySize, anySize)
	m.put("tom")
	m.put("uma")
	m.handOver("t", b)
	m.put("tom")
	m.freeze("u")
	m.check("tom", "uma")
	m.snapshot(a)
	m.snapshot(b)
	m.put("vic")
	m.move("v", b) // these steps are only in the log
	m.check("tom", "uma", "vic")

	m.Restart(a, b)
	m.Suspect("What a group serves must survive a restart. Each phase belongs in the log.", func() { m.check("vic") })
	m.Suspect("What a group serves is part of its state, so it belongs in the snapshot.", func() { m.check("tom", "uma") })
	m.install("u", b)
	m.check("uma")
}

func moverRepeats(m *model) {
	m.start(anySize, anySize)
	m.put("tom")
	m.freeze("t")
	m.Suspect("The answer to the first freeze may have been lost. A second freeze must get 200, and the keys again.", func() {
		m.repeat(freeze, "t", 1)
		m.install("t", m.groups[1])
		m.check("tom")
	})
	m.put("tom")
	m.put("tim")
	m.check("tom")
	m.Suspect("Clients may have written since the first install. A second must get 200, and change nothing.", func() {
		m.repeat(install, "t", 1)
		m.check("tom")
	})
	m.drop("t", 1)
	m.drop("t", 1)
	m.check("tom")

	m.NewNarrative()
	m.move("e", m.groups[1])
	m.put("eve")
	m.Suspect("A shard may arrive empty. Whether an install is repeated depends on its number, and not on the keys.", func() {
		m.repeat(install, "e", 1)
		m.check("eve")
	})

	m.NewNarrative()
	m.put("uma")
	m.put("vic")
	m.freeze("u")
	m.freeze("v")
	m.Suspect("Several shards can be frozen at once. A repeated freeze must hand out the keys of its own shard.", func() {
		m.repeat(freeze, "u", 1)
		m.install("u", m.groups[1])
		m.check("uma")
	})
	m.snapshot(m.groups[0]) // v is still frozen, and the ending repeats its freeze after a restart
}

func lateMover(m *model) {
	m.start(anySize, anySize, anySize)
	a, b, c := m.groups[0], m.groups[1], m.groups[2]
	late := func(do string, number int) {
		m.check("tom")
		m.Suspect(fmt.Sprintf("The %s of move %d came after a later phase, and must change nothing. Compare it with the last phase that this group took for this shard.", do, number), func() {
			m.repeat(do, "t", number)
			m.check("tom")
		})
	}
	m.put("tom")
	m.move("t", b)
	late(freeze, 1)
	m.put("tom")
	m.freeze("t")
	late(install, 1)
	m.install("t", a)
	m.drop("t", 2)
	late(freeze, 1)
	late(install, 1)
	late(drop, 1)
	m.freeze("t")
	late(install, 2)
	late(freeze, 1)
	late(drop, 1)
	m.Suspect("A late phase must not change the frozen shard. A drop is due only directly after the freeze of the same move.", func() {
		m.repeat(install, "t", 2)
		m.check("tom")
		m.repeat(freeze, "t", 3)
		m.install("t", c)
		m.check("tom")
	})

	m.NewNarrative()
	m.put("uma")
	m.Suspect("Each shard counts its own moves, and a group sees only some of them. Move 1 of one shard may follow move 3 of another.", func() {
		m.move("u", b)
		m.move("u", c)
		m.move("u", a)
		m.move("u", b)
		m.check("uma")
	})
	m.sendUndueSteps(a, b)
}

// sendUndueSteps sends steps to the wrong group, or too early.
func (m *model) sendUndueSteps(a, b *testbed.Group) {
	m.NewNarrative()
	m.put("vic")
	m.sendUndue(b, step{freeze, "v", 1}, nil, "b does not serve that shard")
	m.sendUndue(a, step{drop, "v", 1}, nil, "that shard is not frozen")
	m.check("vic")
	m.freeze("v")
	m.sendUndue(a, step{freeze, "v", 2}, nil, "move 1 has frozen that shard")
	m.sendUndue(a, step{drop, "v", 2}, nil, "it was move 1 that froze the shard")
	m.sendUndue(a, step{install, "v", 1}, m.shardOf("v").moves[0].parcel, "a is the source of that move")
	m.repeat(freeze, "v", 1)
	m.install("v", b)
	m.put("vic")
	m.sendUndue(b, step{drop, "v", 1}, nil, "b is the destination of that move")
	m.sendUndue(b, step{freeze, "v", 1}, nil, "b is the destination of that move")
	m.sendUndue(b, step{install, "v", 2}, m.shardOf("v").moves[0].parcel, "b already serves that shard")
	m.check("vic")
}

func thereAndBack(m *model) {
	a, b := m.start(anySize, anySize)
	const hint = "The group still had its copy from before the first move. An install must replace that copy, and not be merged with it."
	m.put("tim")
	m.put("tom")
	m.put("ted")
	m.check("tom", "tim", "ted") // a group may keep what it has read
	m.handOver("t", b)
	m.send(b, deleteOf("tom"))
	m.put("ted")
	m.check("tom")
	m.handOver("t", a)
	m.Suspect(hint, func() { m.check("tom", "tim", "ted") })
	m.drop("t", 1)
	m.check("tim")

	m.NewNarrative()
	m.put("uma")
	m.check("uma")
	m.handOver("u", b)
	m.send(b, deleteOf("uma"))
	m.handOver("u", a)
	m.Suspect(hint+" That goes for an empty shard too.", func() { m.check("uma", "tim") })

	m.NewNarrative()
	m.put("vic")
	m.move("v", b)
	m.move("v", a)
	m.check("vic")
	m.snapshot(a)
	m.Suspect("The shard was dropped here, and has come back since. Delete its keys when the drop is applied, and not later.", func() { m.check("vic") })
}

func versionsGrow(m *model) {
	a, b := m.start(anySize, anySize)
	m.advanceCounter(a, 20)
	m.put("tom")
	m.move("t", b)
	m.check("tom")
	m.Suspect("The source's version counter must travel with the shard, and the destination's must jump to it.", func() { m.put("tom") })

	m.NewNarrative()
	m.advanceCounter(a, 20)
	m.put("uma")
	m.send(a, deleteOf("uma"))
	m.move("u", b)
	m.Suspect("A deleted key has had versions too. Carry the counter itself, and not the highest version among the keys.", func() { m.put("uma") })

	m.NewNarrative()
	m.advanceCounter(b, 20)
	m.put("tom")
	m.move("v", b)
	m.Suspect("A shard has come from a group whose counter is lower. The destination's counter must never go back.", func() { m.put("tom") })
}
