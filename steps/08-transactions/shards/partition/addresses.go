//go:build !js

package partition

import (
	"log/slog"

	"zeyrho/steps/07-failover/store"
	"zeyrho/steps/08-transactions/shards/internal/addressbook"
	"zeyrho/steps/08-transactions/shards/internal/groupserver"
	"zeyrho/steps/support/program"
)

// Book knows where the nodes of each group are, even after they have been replaced. It is safe for
// concurrent use.
type Book struct {
	*addressbook.Book
	Log *slog.Logger // gets a node's warnings about its group; nil means that they are not logged
}

// NewBook returns a book that knows only the addresses in the map.
func NewBook(all Groups) *Book {
	b := addressbook.New()
	for _, g := range all {
		b.Enter(g.Name, g.At)
	}
	book := &Book{Book: b}
	b.OnOtherRelease(book.warn)
	return book
}

// Introduce adds nodes of the store to ask, URL[,URL...], without saying which group they are in.
func (b *Book) Introduce(at string) { b.Enter("", at) }

// Nodes enters g in the book and returns a function that lists its nodes, each as HOST:PORT. A
// client calls that when a node has failed it.
func (b *Book) Nodes(g Group) func() []string {
	b.EnterLogged(g.Name, g.At)
	return func() []string { return b.Book.Nodes(g.Name) }
}

// Serve makes b the book of node n, which belongs to group; o must come from the function Serve.
// The node answers GET /addresses and redirects to nodes that are alive. It also notices if its group
// has missed a move.
func (b *Book) Serve(o program.Opened, n *store.Node, group string) program.Opened {
	return groupserver.ServeBook(o, b.Book, n, group, b.warn)
}

func (b *Book) warn(warning string) {
	if b.Log != nil {
		b.Log.Warn(warning)
	}
}
