package shell

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/steps/01-map/kv"
)

// desk is a Transactional store whose transaction is open while it has an error to report.
type desk struct {
	kv.Store
	open error
}

func (d desk) LineFailed(int, string, error) {}
func (d desk) Unfinished() error             { return d.open }

func TestThePromptShowsAnOpenTransaction(t *testing.T) {
	assert.Equal(t, "> ", (&session{store: desk{}}).prompt())
	assert.Equal(t, "txn> ", (&session{store: desk{open: errors.New("no commit yet")}}).prompt())
}
