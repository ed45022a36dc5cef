//go:build !js

package partition

import (
	"log/slog"

	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/internal/groupserver"
	"zeyrho/steps/support/program"
)

// Book is an address book: it tracks the addresses of each group's nodes, even after nodes have been replaced.
// It is safe for concurrent use.
type Book struct {
	*addressbook.Book
	Log *slog.Logger // receives the node's warnings about its group; if nil, they are not logged
}

// NewBook returns an address book that starts with the addresses of the given groups.
func NewBook(all Groups) *Book {
	b := addressbook.New()
	for _, g := range all {
		b.Enter(g.Name, g.At)
	}
	book := &Book{Book: b}
	b.OnOtherRelease(book.warn)
	return book
}

// Introduce adds seed nodes, URL[,URL...], whose group is not known. The book asks them for the addresses of
// all other nodes.
func (b *Book) Introduce(at string) { b.Enter("", at) }

// Nodes adds g to the address book, and returns a function that lists the group's current nodes, each as
// HOST:PORT. A client calls that function after a request to a node has failed.
func (b *Book) Nodes(g Group) func() []string {
	b.EnterLogged(g.Name, g.At)
	return func() []string { return b.Book.Nodes(g.Name) }
}

// Serve attaches the address book to node n, which belongs to the named group. The node then answers GET
// /addresses, redirects clients to nodes that are alive, and detects whether its group has missed a move of keys.
//
// The parameter o must be the result of the package-level function Serve.
func (b *Book) Serve(o program.Opened, n *store.Node, group string) program.Opened {
	return groupserver.ServeBook(o, b.Book, n, group, b.warn)
}

func (b *Book) warn(warning string) {
	if b.Log != nil {
		b.Log.Warn(warning)
	}
}
