package real

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"zeyrho/harness/rig/history"
	"zeyrho/harness/rig/power"
)

// A program with a Spec.PowerDir has a power.Supply in its subreaper, and two more pipes. On the first,
// the harness sends lines: a word and a number. On the second, the subreaper sends lines: a word, and a quoted text.
const (
	ordersFD = 5
	newsFD   = 6

	powerDirVariable  = "ZEYRHO_POWER_DIR"
	recordingVariable = "ZEYRHO_RECORDING"

	orderStall = "stall" // at a power.StallPoint
	orderSlow  = "slow"  // by a time.Duration
	orderEnd   = "end"   // with a power.Ending
	orderFlush = "flush"
	orderCount = "count" // the syncs

	newsObeyed  = "obeyed"  // an order is in force
	newsMissing = "missing" // writes that sync themselves are not being watched
	newsSynced  = "synced"  // how often, so far
	newsThrough = "through" // a file was opened with O_DSYNC
	newsStalled = "stalled"
	newsLost    = "lost"  // one for each file that the power failure has changed: its cause, a space, and its sentence
	newsBlind   = "blind" // the power could not be cut, and why
)

// startWatched is the subreaper's side. It starts cmd and, if the harness has asked for that, watches its
// syncs. It returns a function that cuts the power, once all its processes have ended.
func startWatched(cmd *exec.Cmd) (fail func(endedByItself bool), err error) {
	dir, asked := os.LookupEnv(powerDirVariable)
	if !asked {
		return func(bool) {}, cmd.Start()
	}
	os.Unsetenv(powerDirVariable)
	syscall.CloseOnExec(ordersFD)
	syscall.CloseOnExec(newsFD)
	orders, news := bufio.NewReader(os.NewFile(ordersFD, "orders")), os.NewFile(newsFD, "news")
	tell := func(word, text string) { fmt.Fprintf(news, "%s %q\n", word, text) }

	supply, blind := newSupply(dir, tell)
	started := make(chan error)
	go func() {
		runtime.LockOSThread()
		if blind == nil {
			blind = supply.Watch()
		}
		started <- cmd.Start()
		select {} // the program would die with this thread
	}()
	err = <-started
	if blind != nil {
		tell(newsBlind, blind.Error())
		news.Close()
		return func(bool) {}, err
	}

	go obey(orders, supply, tell)
	return func(endedByItself bool) {
		if refused := supply.RefusedCalls(); endedByItself && len(refused) > 0 {
			fmt.Fprintf(os.Stderr, "(The harness told this program that the kernel lacks %s, with which it could sync unseen.)\n", strings.Join(refused, " and "))
		}
		tell(newsSynced, strconv.Itoa(supply.Syncs()))
		losses, err := supply.CutPower()
		if err != nil {
			tell(newsBlind, err.Error())
		}
		for _, loss := range losses {
			tell(newsLost, loss.Cause+" "+loss.Text)
		}
	}, err
}

// newSupply returns a supply for dir that tells the harness what happens.
func newSupply(dir string, tell func(word, text string)) (*power.Supply, error) {
	supply, err := power.New(dir, func() { tell(newsStalled, "") })
	if err != nil {
		return nil, err
	}
	if path := os.Getenv(recordingVariable); path != "" {
		os.Unsetenv(recordingVariable)
		return supply, supply.Record(path)
	}
	if _, staysOn := os.LookupEnv(power.StaysOnVariable); staysOn {
		os.Unsetenv(power.StaysOnVariable)
		supply.EndWith(power.PowerStaysOn)
	}
	supply.OnSyncWrites = func() {
		tell(newsThrough, "")
		if !supply.WatchesWrites() {
			tell(newsMissing, "")
		}
	}
	return supply, nil
}

// obey carries out the harness's orders until there are no more.
func obey(orders io.Reader, supply *power.Supply, tell func(word, text string)) {
	for {
		var order string
		var number int64
		if _, err := fmt.Fscanln(orders, &order, &number); err != nil {
			return
		}
		switch order {
		case orderStall:
			supply.Stall(power.StallPoint(number))
		case orderSlow:
			supply.SlowSyncs(time.Duration(number))
		case orderEnd:
			supply.EndWith(power.Ending(number))
		case orderFlush:
			supply.Flush()
		case orderCount:
			tell(newsSynced, strconv.Itoa(supply.Syncs()))
		}
		tell(newsObeyed, "")
	}
}

// Power is the harness's side: the power supply of one process.
type Power struct {
	ordering sync.Mutex // held until an order is in force
	orders   *os.File
	stalled  atomic.Bool
	syncs    atomic.Int64
	through  atomic.Bool
	missing  atomic.Bool
	obeyed   chan struct{}

	ended  chan struct{} // closed when the subreaper has said everything
	losses []power.Loss
	blind  error
}

// connectPower gives p a Power. It returns the subreaper's ends of the pipes.
func (p *Process) connectPower() (theirs []*os.File, err error) {
	theirOrders, orders, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	news, theirNews, err := os.Pipe()
	if err != nil {
		closeAll(theirOrders, orders)
		return nil, err
	}

	p.cmd.Env = append(p.cmd.Env, powerDirVariable+"="+p.PowerDir, recordingVariable+"="+p.Recording)
	p.Power = &Power{orders: orders, obeyed: make(chan struct{}, 1), ended: make(chan struct{})}
	go p.Power.listen(news)
	return []*os.File{theirOrders, theirNews}, nil
}

func (p *Power) listen(news *os.File) {
	defer close(p.ended)
	defer closeAll(news, p.orders)
	for lines := bufio.NewScanner(news); lines.Scan(); {
		word, quoted, _ := strings.Cut(lines.Text(), " ")
		text, _ := strconv.Unquote(quoted) // the subreaper has quoted it
		switch word {
		case newsObeyed:
			p.obeyed <- struct{}{}
		case newsMissing:
			p.missing.Store(true)
		case newsSynced:
			count, _ := strconv.ParseInt(text, 10, 64) // the subreaper has formatted it
			p.syncs.Store(count)
		case newsThrough:
			p.through.Store(true)
		case newsStalled:
			p.stalled.Store(true)
		case newsLost:
			cause, sentence, _ := strings.Cut(text, " ")
			p.losses = append(p.losses, power.Loss{Cause: cause, Text: sentence})
		case newsBlind:
			p.blind = errors.New(text)
		}
	}
}

// Stall lets no sync end, from the next one on. With picky set, it first waits for a sync at which a
// power failure would empty a file.
func (p *Power) Stall(picky bool) {
	moment := power.NextSync
	if picky {
		moment = power.RiskySync
	}
	p.StallAt(moment)
}

// StallAt is like Stall, for any moment. The zero Moment takes back an order whose moment has not come.
func (p *Power) StallAt(moment power.StallPoint) { p.order(orderStall, int64(moment)) }

// Slow makes every later sync take that much longer.
func (p *Power) Slow(by time.Duration) { p.order(orderSlow, int64(by)) }

// EndWith chooses what the end of the process does to the writes that it has not synced.
func (p *Power) EndWith(how power.Ending) { p.order(orderEnd, int64(how)) }

// Flush returns when the file that Spec.Recording names has everything that the process has done so far.
func (p *Power) Flush() { p.order(orderFlush, 0) }

// order returns when the order is in force, or the process has ended.
func (p *Power) order(word string, number int64) {
	p.ordering.Lock()
	defer p.ordering.Unlock()
	fmt.Fprintln(p.orders, word, number) // it fails only if the process has ended
	select {
	case <-p.obeyed:
	case <-p.ended:
	}
}

// MissesWrites reports whether the process is the first in its directory to open a file with O_DSYNC.
// If so, its end costs no file any contents, and the writes of its successors are watched.
func (p *Power) MissesWrites() bool { return p.missing.Load() }

// Syncs returns how often the process has synced so far. The count is not complete if it has opened a
// file so that every write is a sync.
func (p *Power) Syncs() (count int, complete bool) {
	p.order(orderCount, 0)
	return int(p.syncs.Load()), !p.through.Load()
}

// Stalled reports whether the process is waiting for a sync that will never end.
func (p *Power) Stalled() bool { return p.stalled.Load() }

// Notes waits for the process to end, and returns a note for the named node's history about each file that
// lost something. If it returns an error, the files were left as they were.
func (p *Power) Notes(node string) (notes []history.Event, err error) {
	<-p.ended
	for _, loss := range p.losses {
		notes = append(notes, history.Event{Kind: history.Note, Node: node, Code: loss.Cause, Text: power.LossNotePrefix + loss.Text})
	}
	return notes, p.blind
}
