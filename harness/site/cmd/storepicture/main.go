// Storepicture draws the store that the reader builds in docs/from-scratch, as SVG.
//
//	go run ./harness/site/cmd/storepicture      the finished store
//	go run ./harness/site/cmd/storepicture 04   the same, with stage 04's part lit
//
// The pages call it through the directive "drawn" (see go doc ./harness/site/cmd/listings), so after a change
// here, make refresh redraws docs/assets/store*.svg.
package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

func main() {
	page := strings.Join(os.Args[1:], " ")
	if page != finished && !slices.Contains(pages, page) {
		fmt.Fprintf(os.Stderr, "usage: go run ./harness/site/cmd/storepicture [%s]\n", strings.Join(pages, "|"))
		os.Exit(2)
	}
	fmt.Print(draw(page))
}
