package wasmsim

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"zeyrho/harness/rig/history"
)

// Runs take place in worker processes. Nothing can interrupt WebAssembly that loops without end, short of
// killing the process that runs it.

// WorkerVariable tells a process that it is a worker. It holds the folder of the compiled program.
const WorkerVariable = "ZEYRHO_SIMULATOR_WORKER"

// resumeMarkerFD is the descriptor of the file that holds a worker's resumeMarker.
const resumeMarkerFD = 3

// resumeMarker shows another process whether the reader's program is running: it holds the number of the
// current resume, or 0.
type resumeMarker struct{ shared []byte }

const resumeMarkerSize = 8

func (p *resumeMarker) set(resume int) { binary.LittleEndian.PutUint64(p.shared, uint64(resume)) }
func (p *resumeMarker) clear()         { p.set(0) }

// WorkIfAsked returns at once, unless this process was started as a worker. Then it carries out jobs
// until its input ends, and reports true. A program that uses a Pool must call it first of all.
func WorkIfAsked() (worked bool, err error) {
	folder, asked := os.LookupEnv(WorkerVariable)
	if !asked {
		return false, nil
	}
	shared, err := syscall.Mmap(resumeMarkerFD, 0, resumeMarkerSize, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	if err != nil {
		return true, err
	}
	p, err := loadProgram(context.Background(), folder)
	if err != nil {
		return true, err
	}

	go endWithParent()
	jobs, results := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var job Job
		if err := jobs.Decode(&job); errors.Is(err, io.EOF) {
			return true, nil
		} else if err != nil {
			return true, err
		}
		r := p.run(job, &resumeMarker{shared})
		convertValues(r.History, func(value string) string { return base64.StdEncoding.EncodeToString([]byte(value)) })
		if err := results.Encode(r); err != nil {
			return true, err
		}
	}
}

// convertValues replaces the value of each operation in h, which may be nil. Values leave a worker in base64,
// because JSON would mangle those that are not UTF-8. A history.Item sees to that by itself.
func convertValues(h *history.History, convert func(string) string) {
	if h == nil {
		return
	}
	for i, op := range h.Ops {
		h.Ops[i].Value = convert(op.Value)
	}
}

func decodeValue(text string) string {
	value, _ := base64.StdEncoding.DecodeString(text) // a worker has encoded it
	return string(value)
}

// endWithParent ends a worker whose parent was killed, even if the reader's program is in a loop. It is
// what the second thread is for.
func endWithParent() {
	parent := os.Getppid()
	for range time.Tick(time.Second) {
		if os.Getppid() != parent {
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
		}
	}
}

// worker is the other end of a worker process. It starts one when it needs one.
type worker struct {
	folder string

	cmd          *exec.Cmd // nil while there is no process
	resumeMarker *os.File
	jobs         *json.Encoder
	results      *json.Decoder
	stderr       bytes.Buffer
}

func (k *worker) start() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if k.resumeMarker, err = os.CreateTemp(k.folder, "resume"); err != nil {
		return err
	}
	if err := errors.Join(os.Remove(k.resumeMarker.Name()), k.resumeMarker.Truncate(resumeMarkerSize)); err != nil {
		return err
	}

	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), WorkerVariable+"="+k.folder, "GOMAXPROCS=2", "GOGC=400")
	cmd.ExtraFiles = []*os.File{k.resumeMarker}
	cmd.Stderr = &k.stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	k.cmd, k.jobs, k.results = cmd, json.NewEncoder(in), json.NewDecoder(out)
	return nil
}

func (k *worker) stop() {
	if k.cmd != nil {
		k.cmd.Process.Kill()
		k.cmd.Wait()
		k.resumeMarker.Close()
		k.cmd = nil
	}
}

// run carries out a job.
func (k *worker) run(ctx context.Context, job Job) (Result, error) {
	return runPastHangs(ctx, job, k.runOnce)
}

// runPastHangs carries out a job. If the program hangs twice in the same resume, it runs the job up to that
// point. Once proves nothing: on a busy machine, a worker may get no processor for seconds.
func runPastHangs(ctx context.Context, job Job, runOnce func(context.Context, Job) (Result, int, error)) (Result, error) {
	previous := 0
	for {
		r, hangsAt, err := runOnce(ctx, job)
		if hangsAt == 0 {
			return r, err
		}
		if hangsAt == previous {
			job.HangsAtResume = hangsAt
		}
		previous = hangsAt
	}
}

// A program hangs if it has computed for hangTime in one resume.
const (
	pollInterval = 100 * time.Millisecond
	hangTime     = 4 * time.Second
)

// runOnce carries out a job, or returns the number of the resume in which the program hangs.
func (k *worker) runOnce(ctx context.Context, job Job) (r Result, hangsAt int, err error) {
	if k.cmd == nil {
		if err := k.start(); err != nil {
			return r, 0, fmt.Errorf("start a worker: %w", err)
		}
	}
	var got Result
	ended := make(chan error, 1)
	go func() {
		err := k.jobs.Encode(job)
		if err == nil {
			err = k.results.Decode(&got)
		}
		ended <- err
	}()
	abandon := func() {
		k.cmd.Process.Kill()
		<-ended
		k.stop()
	}

	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	var last int            // the resume that the last poll has seen
	var since time.Duration // the processor time at which that resume was first seen
	for polls := 1; ; polls++ {
		select {
		case err := <-ended:
			if err != nil {
				k.stop()
				return r, 0, fmt.Errorf("a worker has failed at seed %d: %w\n%.2000s", job.Seed, err, k.stderr.String())
			}
			convertValues(got.History, decodeValue)
			return got, 0, nil
		case <-ctx.Done():
			abandon()
			return r, 0, ctx.Err()
		case <-ticker.C:
		}

		var shared [resumeMarkerSize]byte
		k.resumeMarker.ReadAt(shared[:], 0) // if it fails, the program does not seem to hang
		hangsAt = int(binary.LittleEndian.Uint64(shared[:]))
		switch now := k.processorTime(polls); {
		case hangsAt != last || hangsAt == 0:
			last, since = hangsAt, now
		case now-since >= hangTime:
			abandon()
			return r, hangsAt, nil
		}
	}
}
