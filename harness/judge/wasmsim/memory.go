package wasmsim

import (
	"syscall"

	"github.com/tetratelabs/wazero/experimental"
)

const (
	wasmPage = 64 << 10

	// memoryLimit is how much memory one process may have. It begins to collect garbage at gcThreshold.
	memoryLimit = 128 << 20
	gcThreshold = "80MiB"
)

// memoryPool holds the memories of processes that have ended. Clearing one takes far less time than
// getting new pages from the system.
type memoryPool struct{ free []*memory }

// memory is the memory of one process. All of it is reserved at once, so that growing copies nothing.
type memory struct {
	all  []byte
	used uint64
}

func (pool *memoryPool) get() (*memory, error) {
	if n := len(pool.free); n > 0 {
		m := pool.free[n-1]
		pool.free = pool.free[:n-1]
		return m, nil
	}
	all, err := syscall.Mmap(-1, 0, memoryLimit, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	return &memory{all: all}, err
}

func (pool *memoryPool) put(m *memory) {
	clear(m.all[:m.used])
	m.used = 0
	pool.free = append(pool.free, m)
}

// Allocate implements experimental.MemoryAllocator.
func (m *memory) Allocate(_, _ uint64) experimental.LinearMemory { return m }

// Reallocate implements experimental.LinearMemory.
func (m *memory) Reallocate(size uint64) []byte {
	m.used = max(m.used, size)
	return m.all[:size]
}

// Free implements experimental.LinearMemory. The process gives its memory back itself.
func (m *memory) Free() {}
