package wasmsim

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"

	"zeyrho/harness/util/gocmd"
	"zeyrho/harness/util/overlay"
)

const wasmFile = "store.wasm"

// cacheTTL is how long a compiled program is kept. Running a seed again then takes no compiling.
const cacheTTL = time.Hour

// Compiled is a reader's program, ready to be run.
type Compiled struct {
	folder string
	Differences
}

// Compile compiles the program in dir. It writes nothing there, and keeps the result below cache.
func Compile(ctx context.Context, dir, cache string) (Compiled, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return Compiled{}, err
	}
	if err := os.MkdirAll(cache, 0o755); err != nil {
		return Compiled{}, err
	}
	pruneCache(cache)
	scratch, err := os.MkdirTemp(cache, "build")
	if err != nil {
		return Compiled{}, err
	}
	defer os.RemoveAll(scratch)

	wasm, differences, err := build(ctx, dir, scratch)
	if err != nil {
		return Compiled{}, explainBuildFailure(ctx, dir, err)
	}
	folder := filepath.Join(cache, fmt.Sprintf("%.8x", sha256.Sum256(wasm)))
	now := time.Now()
	err = errors.Join(os.MkdirAll(folder, 0o755), os.Rename(filepath.Join(scratch, wasmFile), filepath.Join(folder, wasmFile)), os.Chtimes(folder, now, now))
	if err != nil {
		return Compiled{}, err
	}

	p, err := loadProgram(ctx, folder)     // so that the workers find machine code there
	if errors.Is(err, errInvalidProgram) { // the linker lets a call of a function that the runtime lacks pass
		return Compiled{}, unknownRuntime(differences.GoVersion, err.Error())
	}
	if err != nil {
		return Compiled{}, err
	}
	return Compiled{folder, differences}, p.runtime.Close(ctx)
}

func pruneCache(cache string) {
	entries, _ := os.ReadDir(cache) // they only take space
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > cacheTTL {
			os.RemoveAll(filepath.Join(cache, entry.Name()))
		}
	}
}

// build compiles dir to wasmFile in scratch and returns that file's contents.
func build(ctx context.Context, dir, scratch string) ([]byte, Differences, error) {
	scratch, err := filepath.Abs(scratch)
	if err != nil {
		return nil, Differences{}, err
	}
	o, err := changesFor(ctx, dir)
	if err != nil {
		return nil, Differences{}, err
	}
	list, err := overlay.Write("", filepath.Join(scratch, copies), "", o.files)
	if err != nil {
		return nil, Differences{}, err
	}

	version, err := gocmd.In(dir).Run(ctx, "env", "GOVERSION")
	if err != nil {
		return nil, Differences{}, fmt.Errorf("go env: %w", err)
	}
	o.GoVersion = strings.TrimSpace(version)

	file := filepath.Join(scratch, wasmFile)
	if output, err := goBuild(ctx, dir, wasmEnv, "-trimpath", "-ldflags=-s -w -checklinkname=0", "-overlay", list, "-o", file); err != nil {
		output = restoreNames(output, dir)
		if guestLinkError.MatchString(output) {
			return nil, Differences{}, unknownRuntime(o.GoVersion, output)
		}
		return nil, Differences{}, UnsupportedError{"it compiles for this machine, but not for WebAssembly:\n" + output}
	}
	wasm, err := os.ReadFile(file)
	return wasm, o.Differences, err
}

// guestLinkError matches the linker's complaint that the guest uses something that the runtime lacks.
var guestLinkError = regexp.MustCompile(`relocation target runtime\S* not defined`)

// errInvalidProgram is the error for WebAssembly that cannot be compiled.
var errInvalidProgram = errors.New("invalid WebAssembly")

// KnownGo is a version of Go whose runtime the guest knows.
const KnownGo = "go1.27.5"

func unknownRuntime(version, detail string) error {
	return UnsupportedError{fmt.Sprintf("it does not know the runtime of %s. That is not your store's fault. Put GOTOOLCHAIN=%s before the command.\n%s", version, KnownGo, detail)}
}

// explainBuildFailure returns the compiler's own words if the program in dir does not compile at all, and
// otherwise err.
func explainBuildFailure(ctx context.Context, dir string, err error) error {
	if output, err := goBuild(ctx, dir, nil, "-o", os.DevNull); err != nil {
		return fmt.Errorf("the program in %s does not compile:\n%s", dir, output)
	}
	return err
}

var wasmEnv = []string{"GOOS=wasip1", "GOARCH=wasm"}

// buildFlags overrule what the reader may have in GOFLAGS. WebAssembly has none of these detectors.
var buildFlags = []string{"-buildvcs=false", "-race=false", "-msan=false", "-asan=false"}

func goBuild(ctx context.Context, dir string, env []string, flags ...string) (string, error) {
	output, err := gocmd.In(dir, env...).Run(ctx, slices.Concat([]string{"build"}, buildFlags, flags)...)
	if output == "" && err != nil {
		output = err.Error()
	}
	return strings.TrimSpace(output), err
}

// program is the reader's store, compiled once and started many times. It is not safe for concurrent use.
type program struct {
	runtime    wazero.Runtime
	module     wazero.CompiledModule
	memoryPool memoryPool
}

// loadProgram returns the program in a folder that Compile has made.
func loadProgram(ctx context.Context, folder string) (*program, error) {
	wasm, err := os.ReadFile(filepath.Join(folder, wasmFile))
	if err != nil {
		return nil, err
	}
	cache, err := wazero.NewCompilationCacheWithDir(folder)
	if err != nil {
		return nil, err
	}

	config := wazero.NewRuntimeConfig().WithDebugInfoEnabled(false).WithMemoryLimitPages(memoryLimit / wasmPage).WithCompilationCache(cache)
	p := &program{runtime: wazero.NewRuntimeWithConfig(ctx, config)}
	p.module, err = p.runtime.CompileModule(experimental.WithCompilationWorkers(ctx, runtime.GOMAXPROCS(0)), wasm)
	if errors.As(err, new(*fs.PathError)) || ctx.Err() != nil { // trouble with the cache, or an interrupt
		return nil, cmp.Or(ctx.Err(), err)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errInvalidProgram, err)
	}
	return p, p.linkImports(ctx)
}

// linkImports provides every function that the program imports, even those that the simulator lacks: the
// program may never call them.
func (p *program) linkImports(ctx context.Context) error {
	hosts := map[string]wazero.HostModuleBuilder{}
	for _, f := range p.module.ImportedFunctions() {
		module, name, _ := f.Import() // a name that comes twice is exported once
		if hosts[module] == nil {
			hosts[module] = p.runtime.NewHostModuleBuilder(module)
		}

		call := systemCall(name)
		serve := func(ctx context.Context, m api.Module, stack []uint64) {
			caller := ctx.Value(processKey{}).(*process)
			caller.memory, _ = m.Memory().Read(0, m.Memory().Size()) // it may have grown
			result := call(caller, stack)
			if len(stack) > 0 {
				stack[0] = uint64(result)
			}
		}
		hosts[module].NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(serve), f.ParamTypes(), f.ResultTypes()).Export(name)
	}

	for _, host := range hosts {
		if _, err := host.Instantiate(ctx); err != nil {
			return err
		}
	}
	return nil
}
