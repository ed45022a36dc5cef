package partition

import "zeyrho/steps/08-transactions/internal/addressbook"

// UseDialer makes b connect with dial. It must be called before b is used.
func (b *Book) UseDialer(dial addressbook.Dialer) { b.book.UseDialer(dial) }
