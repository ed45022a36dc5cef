// Package playground builds the web page on which a visitor breaks a running cluster, for make play.
//
// Write makes a page in which the nodes of steps 05 to 08 run: the Go code itself, compiled to
// WebAssembly. All of it is in one file, which needs no network and can be opened
// from a disk.
package playground

import (
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/ascii85"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

//go:embed assets
var assets embed.FS

// Write writes the page. It needs the go command and must be called within the repository.
func Write(w io.Writer) error {
	nodes, err := program()
	if err != nil {
		return fmt.Errorf("playground: %w", err)
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("playground: go env GOROOT: %w", err)
	}
	glue, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return fmt.Errorf("playground: the part of Go that starts programs in a browser: %w", err)
	}
	part := func(name string) string {
		text, err := assets.ReadFile("assets/" + name)
		if err != nil {
			panic(err) // it is in this program
		}
		return string(text)
	}
	script := part("run.js") + part("edition.js") + part("logs.js") + part("guide.js") + part("challenge.js") + part("autoplay.js") + part("page.js")
	_, err = strings.NewReplacer(
		"/* style.css */", part("style.css"), "/* page.js */", script,
		"/* wasm_exec.js */", string(glue), "/* nodes */", asText(nodes),
	).WriteString(w, part("page.html"))
	return err
}

// asText encodes data in Ascii85, which is a sixteenth shorter than Base64. It writes ~ for <, which
// could end the element that holds the text.
func asText(data []byte) string {
	text := make([]byte, ascii85.MaxEncodedLen(len(data)))
	n := ascii85.Encode(text, data)
	return strings.ReplaceAll(string(text[:n]), "<", "~")
}

// program compiles the nodes and compresses them.
func program() ([]byte, error) {
	dir, err := os.MkdirTemp("", "playground")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "nodes.wasm")
	// Inlining makes the page larger by a fifteenth, and nobody would notice the speed.
	build := exec.Command("go", "build", "-buildvcs=false", "-trimpath", "-tags=playground", "-gcflags=all=-l", "-ldflags=-s -w", "-o", file, "zeyrho/harness/playground/nodes")
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if said, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("go build for js/wasm: %w\n%s", err, said)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid
	_, err = z.Write(text)
	err = errors.Join(err, z.Close())
	return packed.Bytes(), err
}
