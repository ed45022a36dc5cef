package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"zeyrho/harness/internal/feature"
	"zeyrho/harness/internal/stories"
	"zeyrho/harness/internal/sys/overlay"
	"zeyrho/harness/internal/tale"
	"zeyrho/harness/zoo"
	"zeyrho/steps/01-map/saved"
)

// reporter is added to each package that has a function of the heart.
const reporter = `package %s

import "os"

func reportCallToTrace(event string) { os.Stdout.WriteString(event) }
`

// hasNodes reports whether a step's scripts are played by nodes, which all have step 05's heart.
func hasNodes(step string) bool { return "05" <= step && step <= "07" }

// build compiles a step's stories so that its heart reports each call. Every line keeps its number.
func build(ctx context.Context, root, step, scratch string) (stories.Program, error) {
	heart, err := findHeart(root, step)
	if err != nil {
		return stories.Program{}, err
	}
	// Last first, so that an insertion moves no place that is still to come.
	slices.SortFunc(heart, func(a, b zoo.Function) int { return cmp.Compare(b.Decl.Pos(), a.Decl.Pos()) })

	files := map[string]string{}
	for _, f := range heart {
		call := tale.Event{Kind: tale.Call, Text: f.Decl.Name.Name + " " + f.Location(root)}
		var event strings.Builder
		if err := call.Write(&event); err != nil {
			return stories.Program{}, err
		}

		text, at := cmp.Or(files[f.File], f.Text), f.Decl.Body.Lbrace
		files[f.File] = fmt.Sprintf("%s reportCallToTrace(%q);%s", text[:at], &event, text[at:])
		dir := filepath.Dir(f.File)
		files[filepath.Join(dir, "report_to_trace.go")] = fmt.Sprintf(reporter, filepath.Base(dir))
	}
	list, err := overlay.Write(root, scratch, "", files)
	if err != nil {
		return stories.Program{}, err
	}

	path := filepath.Join(scratch, "stories")
	program, err := stories.Build(ctx, root, step, path, "-overlay="+list)
	if err != nil { // let the compiler speak of the reader's files, and not of our copies
		_, plain := stories.Build(ctx, root, step, path)
		return program, cmp.Or(plain, err)
	}
	return program, nil
}

// findHeart returns the functions of a step's heart, apart from any that the reader has removed.
func findHeart(root, step string) (heart []zoo.Function, err error) {
	rows, err := saved.ReadFile(filepath.Join(root, "harness", "scripts", "counterparts.txt"))
	if err != nil {
		return nil, fmt.Errorf("run this in the root of the repository: %w", err)
	}
	for row := range strings.Lines(string(rows)) {
		words := strings.Fields(row)
		isWanted := strings.HasPrefix(row, step) || hasNodes(step) && strings.HasPrefix(row, "05")
		if !isWanted || len(words) < 4 {
			continue
		}
		dir := filepath.Join("steps", feature.Dir(row[:2]), filepath.Dir(words[2]))
		if f, err := zoo.Find(root, dir+"."+words[3]); err == nil {
			heart = append(heart, f)
		}
	}
	return heart, nil
}
