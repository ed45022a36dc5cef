package judge

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/rig/cmdline"
	"zeyrho/harness/rig/real"
	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/server"
	"zeyrho/steps/04-journal/disk"
	"zeyrho/steps/04-journal/store"
)

// retryOnFullDisk is a store that asks its client to retry whenever its disk refuses a write.
type retryOnFullDisk struct{ server.Store }

func (p retryOnFullDisk) Do(ctx context.Context, c kv.Command) (kv.Result, error) {
	r, err := p.Store.Do(ctx, c)
	if err != nil {
		err = kv.ErrOverloaded // becomes a 503
	}
	return r, err
}

// ServeRetryOnFullDisk runs that store, for TestMain.
func ServeRetryOnFullDisk() error {
	d, err := disk.OpenDir(filepath.Join(os.Getenv("DIR"), "data"))
	if err != nil {
		return err
	}
	s, err := store.Open(d, store.Config{})
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	return server.New(retryOnFullDisk{s}, server.Config{}).Run(context.Background(), l)
}

func TestAFullStoreMayAskToTryAgain(t *testing.T) {
	t.Parallel()
	self := testBinary(t)
	said := requireStatus(t, cmdline.ExitOK, "-scenario", "disk-full", "--", self, "retry-on-full-disk")
	assert.Contains(t, said, "✓")
}

// stepScripts makes our steps look as if somebody else had written them: programs that get
// all their settings from the environment.
var stepScripts = map[string]string{
	"03-server":       `exec "$0" -serve -listen "127.0.0.1:$PORT"`,
	"04-journal":      `exec "$0" -serve -listen "127.0.0.1:$PORT" -dir "$DIR/data"`,
	"08-transactions": `[ -e "$DIR/data" ] || new=-new; exec "$0" -serve -listen "127.0.0.1:$PORT" -dir "$DIR/data" $new`,
	"07-failover": `[ "$ID" = 1 ] && [ ! -e "$DIR/data" ] && new=-new
		exec "$0" -serve -listen "127.0.0.1:$PORT" -peer-listen "127.0.0.1:$PEER_PORT" -id "$ID" -peers "$PEERS" -dir "$DIR/data" $new`,
}

// Every test put to a reader's own store can be answered by one of our steps.
func TestTheStepsPassAsSomebodyElsesStores(t *testing.T) {
	built, err := real.Builder{Root: repository(t)}.Build(t.Context(), "steps/03-server", "steps/04-journal", "steps/07-failover", "steps/08-transactions")
	require.NoError(t, err)
	for _, x := range []struct {
		step, flags string
		long        bool
	}{
		{"03-server", "-level 1", false},
		{"04-journal", "-scenario kill", false},
		{"04-journal", "-scenario kill", false},
		{"04-journal", "-scenario disk-full", false},
		{"04-journal", "-scenario lost-reply-and-kill", false},
		{"08-transactions", "-scenario multi-key", false},
		{"07-failover", "-cluster -scenario forgotten-vote", false},
		{"07-failover", "-stage 7 -scenario leader-burns", true},
		{"07-failover", "-stage 7 -scenario follower-returns", true},
		{"07-failover", "-stage 7 -scenario held-writes", true},
		{"04-journal", "-stage 4", true},
		{"04-journal", "", true},
		{"08-transactions", "", true},
		{"07-failover", "-cluster", true},
	} {
		t.Run(x.step+" "+x.flags, func(t *testing.T) {
			if x.long {
				skipUnlessFull(t, "up to a minute")
			} else {
				t.Parallel()
			}
			said := requireStatus(t, cmdline.ExitOK, append(strings.Fields(x.flags), "--", "sh", "-c", stepScripts[x.step], built["steps/"+x.step])...)
			assert.Contains(t, said, "✓")
		})
	}
}

func TestAProgramThatDoesNotStartIsHeardToTheEnd(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	status, said := tryInto(t, dir, "--", "sh", "-c", "echo no such luck >&2; exit 7")
	assert.Equal(t, cmdline.ExitViolation, status)
	assert.Contains(t, said, "did not start: it exited with status 7; its last output:\n        no such luck\n")
	assert.Equal(t, 1, strings.Count(said, "✗"), "it is said once")
	file := historyFile(dir, "hello")
	assert.EqualError(t, harnessCommand(t, dir, "judge", file).Run(), fmt.Sprint("exit status ", cmdline.ExitViolation))
	assert.NoError(t, harnessCommand(t, dir, "view", file).Run())
}

func TestTryRefusesWhatMakesNoSense(t *testing.T) {
	for want, args := range map[string][]string{
		"which program":              {},
		`no program "pyhton3"`:       {"--", "pyhton3", "store.py"},
		"-level 9: there are 5":      {"-level", "9", "--", "true"},
		`-scenario "kil": choose`:    {"-scenario", "kil", "--", "true"},
		"-stage 9: the stages are":   {"-stage", "9", "--", "true"},
		"-stage 0: the stages are":   {"-stage", "0", "--", "true"},
		"leave out -level and":       {"-stage", "5", "-cluster", "--", "true"},
		`-lang "cobol": choose from`: {"-lang", "cobol", "--", "true"},
	} {
		status, said := try(t, args...)
		assert.Equal(t, cmdline.ExitUsage, status, want)
		assert.Contains(t, said, want)
	}
}

func TestTheLanguageIsGuessedFromTheCommand(t *testing.T) {
	for command, want := range map[string]string{
		"python3 store.py": "python", "node store.js": "javascript", "cargo run --release": "rust", "java Store.java": "java",
		"go run ./store": "go", "./store": "", "sh run.sh": "",
	} {
		assert.Equal(t, want, guessLanguage(strings.Fields(command)), command)
	}
}
