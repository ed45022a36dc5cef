// Package ddmin shrinks a list that makes a test fail, by delta debugging.
//
// It tries to remove half of the list, and then ever smaller chunks, down to single items. The caller owns the list,
// runs the test, and keeps each removal after which the test still fails. To stop early, it refuses all the rest.
package ddmin

import "slices"

// Chunk is the items [From, To) of the list as it is now.
type Chunk struct{ From, To int }

// Reduce calls remove for one chunk after another. remove reports whether it has removed the chunk, and length returns
// the list's current length.
func Reduce(length func() int, remove func(Chunk) bool) {
	ReduceInBatches((length()+1)/2, length, func(chunks []Chunk) int { return slices.IndexFunc(chunks, remove) })
}

// ReduceInBatches is Reduce for a caller that tests several chunks in parallel. It begins with chunks of the given size.
// removeFirst gets all untried chunks of one size, removes the first that it can, and returns its index, or -1.
func ReduceInBatches(size int, length func() int, removeFirst func([]Chunk) int) {
	for ; size > 0; size /= 2 {
		for from := 0; from < length(); {
			chunks := split(from, length(), size)
			removed := removeFirst(chunks)
			if removed < 0 {
				break
			}
			from = chunks[removed].From
		}
	}
}

func split(from, to, size int) (chunks []Chunk) {
	for ; from < to; from += size {
		chunks = append(chunks, Chunk{from, min(from+size, to)})
	}
	return chunks
}
