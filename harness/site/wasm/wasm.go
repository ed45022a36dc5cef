// Package wasm compiles a program for the browser.
package wasm

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"zeyrho/harness/util/gocmd"
)

// Build compiles a package from the folder dir. It returns the program, compressed with gzip, and the script
// with which Go starts a program in a browser.
func Build(dir, pkg string) (program []byte, glue string, err error) {
	out, err := os.MkdirTemp("", "wasm")
	if err != nil {
		return nil, "", err
	}
	defer os.RemoveAll(out)
	file := filepath.Join(out, "main.wasm")
	ctx, forBrowser := context.Background(), gocmd.In(dir, "GOOS=js", "GOARCH=wasm", "GOWORK=off")
	// Inlining makes the program larger by a fifteenth, and nobody would notice the speed.
	if _, err := forBrowser.Run(ctx, "build", "-buildvcs=false", "-trimpath", "-gcflags=all=-l", "-ldflags=-s -w", "-o", file, pkg); err != nil {
		return nil, "", fmt.Errorf("go build for js/wasm: %w", err)
	}
	if program, err = os.ReadFile(file); err != nil {
		return nil, "", err
	}

	root, err := forBrowser.Run(ctx, "env", "GOROOT") // the script must be of the same Go
	if err != nil {
		return nil, "", fmt.Errorf("go env GOROOT: %w", err)
	}
	script, err := os.ReadFile(filepath.Join(strings.TrimSpace(root), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, "", fmt.Errorf("the part of Go that starts programs in a browser: %w", err)
	}
	return compress(program), string(script), nil
}

func compress(data []byte) []byte {
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid, and a buffer takes everything
	z.Write(data)
	z.Close()
	return packed.Bytes()
}
