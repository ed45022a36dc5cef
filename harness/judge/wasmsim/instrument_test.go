package wasmsim

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func parsed(t *testing.T, text string) *sourceFile {
	f := &sourceFile{name: "a.go"}
	require.NoError(t, f.parse([]byte(text)))
	return f
}

func TestCallsAreAddedWithoutMovingALine(t *testing.T) {
	for code, want := range map[string]string{
		"mu.Lock()":                       `L("a.go:3, before Lock"); mu.Lock()`,
		"mu.RLock()":                      `L("a.go:3, before RLock"); mu.RLock()`,
		"defer mu.Lock()":                 "defer mu.Lock()",
		"c <- 1":                          `R("a.go:3, before a send"); c <- 1`,
		"if x :=\n<-c; x {}":              `R("a.go:4, before a receive"); if x :=` + "\n<-c; x {}",
		"if x {return <-c}":               `if x {R("a.go:3, before a receive"); return <-c}`,
		"switch {case x: c <- 1}":         `switch {case x: R("a.go:3, before a send"); c <- 1}`,
		"L: select {case <-c: break L}":   `R("a.go:3, before a select"); L: select {case <-c: break L}`,
		"select {case <-c: ; case <-d: }": `R("a.go:3, before a select"); select {case <-c: ; case <-d: ; case <-zeyrhosim.LastCase(): for {}}`,
		"go func() {}()":                  `go func() {R("a.go:3, the start of a goroutine"); }()`,
		"wg.Go(func() {})":                `wg.Go(func() {R("a.go:3, the start of a goroutine"); })`,
		"f := func() {}; go f()":          `f := func() {R("a.go:3, the start of a goroutine"); }; go f()`,
		"go n.f()}; func (N) f() {":       `go n.f()}; func (N) f() {R("a.go:3, the start of f"); `,
		"f := func() {}; f()":             "f := func() {}; f()",
		"must(l.file.Sync())":             "must(zeyrhosim.Sync(l.file.Sync)())",
		"l.Sync().Sync()":                 "zeyrhosim.Sync(zeyrhosim.Sync(l.Sync)().Sync)()",
		"l.Sync(7)":                       "l.Sync(7)",
		`os.CreateTemp("", "")`:           `zeyrhosim.Shuffled(os.CreateTemp)("", "")`,
		`println("mu.Lock()")`:            `println("mu.Lock()")`,
	} {
		f := parsed(t, "package main; import \"os\"\nfunc main() {\n"+code+"\n}\n")
		in := instrumenter{guestImportPath: "store/zeyrhosim", goroutineFuncs: goroutineFuncsIn([]*sourceFile{f})}
		got := string(in.instrument(f))
		parsed(t, got)

		head, body, _ := strings.Cut(got, "\nfunc main() {\n")
		assert.Equal(t, want+"\n}\n", strings.NewReplacer("zeyrhosim.ReachLock", "L", "zeyrhosim.Reach", "R").Replace(body))
		assert.Equal(t, code != want, strings.Contains(head, "store/zeyrhosim"), "the import for %s", code)
	}
}

func TestALockOnAFileIsReplaced(t *testing.T) {
	f := parsed(t, `package main; import "syscall"; var _ = syscall.Flock(3, syscall.LOCK_EX|syscall.O_RDWR)`)
	got := string(instrumenter{guestImportPath: "store/zeyrhosim"}.instrument(f))
	assert.Contains(t, got, "zeyrhosim.Flock/*syscall.Flock*/(3, syscall.O_RDONLY/*LOCK_EX*/|syscall.O_RDWR)")
}

func TestOnlyWhatReachesOutIsRefused(t *testing.T) {
	for code, refused := range map[string]bool{
		"http.StatusOK": false, "http.ServeMux{}": false, "net.SplitHostPort": false, "net.Listener(nil)": false,
		"http.Post": true, "http.Client{}": true, "net.DialTimeout": true, "net.ListenTCP": true, "run.Command": true,
	} {
		use := parsed(t, `package a; import ("net"; "net/http"; run "os/exec"); var _ = `+code).networkUse()
		assert.Equal(t, refused, use != "", code)
	}
}

func TestOnlyAChangeToTheCodeOfTheGivenFileCountsAsAnEdit(t *testing.T) {
	text, err := os.ReadFile(filepath.Join("../../../solutions/from-scratch/01", givenFile))
	require.NoError(t, err)
	given := parsed(t, string(text))
	assert.Len(t, replacedFuncsIn(given), len(replacedFuncs))
	for _, f := range replacedFuncsIn(given) {
		assert.Contains(t, replacedFuncs[f.Name.Name], checksum(given.textOf(f)), "add the new checksum of %s, and keep the old", f.Name)
	}

	for _, c := range []struct {
		old, new string
		edited   []string
	}{
		{"\n", "\r\n", nil},
		{"return false\n", "\n// no reply\nreturn   false\n", nil},
		{`json:"key"`, `json:"name"`, nil},
		{"return false\n", "return true\n", []string{"rpc"}},
	} {
		assert.Equal(t, c.edited, editedFuncsIn(parsed(t, strings.ReplaceAll(string(text), c.old, c.new))), "%q", c.new)
	}

	require.NoError(t, given.dropReplaced())
	assert.Empty(t, replacedFuncsIn(given))
	assert.Empty(t, given.networkUse())
	assert.Equal(t, bytes.Index(text, []byte("func toJSON")), bytes.Index(given.text, []byte("func toJSON")))
}
