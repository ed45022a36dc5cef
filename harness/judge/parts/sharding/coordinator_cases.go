package sharding

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"zeyrho/harness/judge/pairwise"
	"zeyrho/harness/judge/requests"
)

// This file holds what varies between the trials of a transaction across groups. There are several tables, since
// one value can hide another: a rival that aborts the transaction leaves no commit whose answer could be lost.

// txnCase is what happens in a trial. The zero value is an undisturbed transaction that puts a key in every group.
type txnCase struct {
	contact
	delivery
	when    txnMoment
	session txnSession // the zero value means withSession
	origin  keyOrigin  // the zero value means keyIsLocal

	others     keyRole // the role of the keys in the other groups
	isOutdated bool    // the key changes between the client's read and its transaction
}

func (c txnCase) String() string {
	facts := []string{fmt.Sprintf("a transaction %s has “%s” at %s, on a key that %s", c.session, c.role, groupNames[c.group], c.origin)}
	if c.when.at != (moment{}) {
		facts = append(facts, "it is held "+c.when.String())
		if c.rival.kind != noRival {
			facts = append(facts, "its rival is "+c.rival.String())
		}
		facts = append(facts, "the message is "+c.delivery.String())
	}
	return strings.Join(facts, "; ")
}

// isPossible leaves out the cases that make no sense.
func (c txnCase) isPossible() bool {
	needsSession := c.rival.kind == rivalRetry || c.rival.kind == rivalNext
	return c.fate.isPossibleAt(c.when.at) && (c.session == withSession || !needsSession) && !(c.cutsOff && c.when.isInRecovery())
}

// contact is the key that a case is about, and who else wants it. In some case its group is the primary, whichever
// the coordinator chooses.
type contact struct {
	role  keyRole
	group int // the index of both the key and its group
	rival rival
}

func (c contact) String() string {
	return fmt.Sprintf("%s at %s against %s", c.role, groupNames[c.group], c.rival)
}

// keyRole is what a transaction does with a key. It is an index into txnForms, whose first is a plain put.
type keyRole int

var txnForms = slices.DeleteFunc(requests.Writes(requests.Features{Txns: true}), func(f requests.Form) bool { return !f.InTxn })

func everyRole() (roles []keyRole) {
	for i := range txnForms {
		roles = append(roles, keyRole(i))
	}
	return roles
}

func (r keyRole) form() requests.Form { return txnForms[r] }

func (r keyRole) needsAbsentKey() bool { return r.form().Condition == requests.IfAbsent }

func (r keyRole) String() string {
	return requests.Form{Verb: r.form().Verb, Condition: r.form().Condition}.String()
}

// delivery is how the network treats the message that is held.
type delivery struct {
	fate    relayFate    // the zero value means pass
	order   addressOrder // the zero value means that the seed chooses
	cutsOff bool         // the coordinator's next messages are lost too
}

func (d delivery) String() string {
	text := string(d.fate)
	if d.cutsOff {
		text += ", and the next ones are lost too"
	}
	return fmt.Sprintf("%s (a group's addresses: %s)", text, d.order)
}

type txnSession string

const (
	withSession    txnSession = "with a session"
	withoutSession txnSession = "without a session"
)

// keyOrigin is how a trial's keys have come to their groups.
type keyOrigin string

const (
	keyIsLocal            keyOrigin = "has never moved"
	keyHasMoved           keyOrigin = "has moved there"
	keyHasMovedAndChanged keyOrigin = "has moved there and changed since"
)

type (
	txnTable     = pairwise.Table[txnCase]
	txnDimension = pairwise.Dimension[txnCase]
)

// newTxnTable adds the dimensions that every table has.
func newTxnTable(dimensions ...txnDimension) txnTable {
	return txnTable{IsPossible: txnCase.isPossible, Dimensions: append(dimensions,
		pairwise.Over("transaction", func(c *txnCase) *txnSession { return &c.session }, withSession, withoutSession),
		pairwise.Over("key that", func(c *txnCase) *keyOrigin { return &c.origin }, keyIsLocal, keyHasMoved, keyHasMovedAndChanged),
	)}
}

func overTxnMoments(moments []txnMoment) txnDimension {
	return pairwise.Over("held", func(c *txnCase) *txnMoment { return &c.when }, moments...)
}

func overRoles() txnDimension {
	return pairwise.Over("role", func(c *txnCase) *keyRole { return &c.role }, everyRole()...)
}

func overGroups() txnDimension {
	return pairwise.Over("group", func(c *txnCase) *int { return &c.group }, 0, 1, 2)
}

func overTxnFates(fates ...relayFate) txnDimension {
	return pairwise.Over("message", func(c *txnCase) *relayFate { return &c.fate }, fates...)
}

// shapesTable has transactions of every shape, and no fault.
func shapesTable() txnTable {
	return newTxnTable(overRoles(), overGroups(),
		pairwise.Over("other keys' role", func(c *txnCase) *keyRole { return &c.others }, everyRole()...),
		pairwise.Over("groups left out", func(c *txnCase) *int { return &c.when.groupsLeftOut }, 0, 1, 2),
		pairwise.Over("outdated", func(c *txnCase) *bool { return &c.isOutdated }, false, true))
}

// writersTable has every triple of a moment, a key's role and its group, with a rival that only a lock can stop.
// No message is lost, so the transaction commits if it can.
func writersTable(rng *rand.Rand, moments []txnMoment) txnTable {
	var contacts []contact
	unused := shuffled(rng, everyRival())
	for group := range groupNames {
		contacts = append(contacts, contact{group: group, rival: rival{kind: rivalNext}}, contact{group: group, rival: rival{kind: rivalMove}})
		for _, role := range everyRole() {
			i := slices.IndexFunc(unused, func(r rival) bool { return r.changesKeyOf(role) })
			writer := unused[i]
			contacts = append(contacts, contact{role, group, writer})
			unused = append(slices.Delete(unused, i, i+1), writer) // the more they differ, the less is left for rivalsTable
		}
	}
	return newTxnTable(overTxnMoments(moments), pairwise.Over("key", func(c *txnCase) *contact { return &c.contact }, contacts...))
}

// lossesTable has every triple of a moment, an order of addresses, and a fate that makes the sender try another.
func lossesTable(moments []txnMoment) txnTable {
	var deliveries []delivery
	for _, order := range everyOrder {
		for _, f := range []relayFate{strand, sayUnknown, sayNoLeader} {
			deliveries = append(deliveries, delivery{fate: f, order: order})
		}
		deliveries = append(deliveries, delivery{fate: strand, order: order, cutsOff: true})
	}
	return newTxnTable(overTxnMoments(moments), overRoles(), overGroups(),
		pairwise.Over("message", func(c *txnCase) *delivery { return &c.delivery }, deliveries...))
}

// rivalsTable puts every rival together with every moment, key and fate.
func rivalsTable(moments []txnMoment) txnTable {
	return newTxnTable(overTxnMoments(moments), overRoles(), overGroups(),
		overTxnFates(everyStepFate...),
		pairwise.Over("rival", func(c *txnCase) *rival { return &c.rival }, everyRival()...))
}

// shortcutsTable is for transactions with fewer groups. Its rivals are those that the coordinator itself must handle.
func shortcutsTable(moments []txnMoment) txnTable {
	return newTxnTable(overTxnMoments(moments), overRoles(), overGroups(),
		overTxnFates(everyStepFate...),
		pairwise.Over("rival", func(c *txnCase) *rivalKind { return &c.rival.kind }, noRival, rivalRetry, rivalNext, rivalMove))
}

// deathsTable lets every kind of rival find what a coordinator leaves behind, at whichever moment it dies.
func deathsTable(moments []txnMoment) txnTable {
	table := newTxnTable(overTxnMoments(moments), overRoles(), overGroups(),
		pairwise.Over("rival", func(c *txnCase) *rivalKind { return &c.rival.kind }, slices.Concat(rivalsByEntrance...)...),
		overTxnFates(strand))
	table.IsPossible = func(c txnCase) bool {
		if c.rival.movesShards() { // a retry follows, which may find its keys at a group that took no part
			return c.session == withSession
		}
		return c.isPossible() && c.when.groupsLeftOut == 0
	}
	return table
}

// outagesTable has every moment, and no rival.
func outagesTable(moments []txnMoment) txnTable {
	return newTxnTable(overTxnMoments(moments), overTxnFates(lose))
}
