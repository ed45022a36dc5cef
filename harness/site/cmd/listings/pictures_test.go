package main

import (
	"encoding/xml"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/harness/util/testdir"
)

// A picture that names functions says which: data-code="FILE NAME", as a code directive does.
func TestPicturesNameWhatIsThere(t *testing.T) {
	const root = "../../../.."
	pictures, err := filepath.Glob(root + "/docs/assets/*.svg")
	require.NoError(t, err)
	named := map[string]int{}
	for _, path := range pictures {
		picture := testdir.Text(t, path)
		for _, m := range regexp.MustCompile(`data-code="([^"]*)"`).FindAllStringSubmatch(picture, -1) {
			_, err := code(root, m[1])
			require.NoError(t, err, path)
			named[filepath.Base(path)]++
		}
	}
	for _, picture := range []string{"04-put.svg", "05-put.svg"} {
		require.Positive(t, named[picture], "%s names no function", picture)
	}
}

// A picture can be read on a phone without scrolling, on a light page and on a dark one.
func TestPicturesFitAPhone(t *testing.T) {
	others := []string{"favicon.svg", "matrix.svg", "election-cards.svg"} // an icon, a table and a sheet to print
	pictures, err := filepath.Glob("../../../../docs/assets/*.svg")
	require.NoError(t, err)
	require.NotEmpty(t, pictures)
	for _, path := range pictures {
		if slices.Contains(others, filepath.Base(path)) {
			continue
		}
		t.Run(filepath.Base(path), func(t *testing.T) {
			if page, ok := strings.CutSuffix(path, "-wide.svg"); ok {
				assert.FileExists(t, page+".svg", "a wide picture needs a twin that fits a phone")
				return
			}
			assert.Empty(t, pictureFlaws(testdir.Text(t, path)))
		})
	}
}

func TestEachFlawOfAPictureIsFound(t *testing.T) {
	const good = `<svg viewBox="0 0 360 100"><title>A log</title><style>
		@media (prefers-color-scheme: dark) { svg { --ground: #1e2129; } }
		svg { background: var(--ground); font: bold 13px system-ui; } .note { font-size: 12px; }
		</style><text font-size="14">1</text></svg>`
	require.Empty(t, pictureFlaws(good))
	for _, c := range []struct{ from, to, flaw string }{
		{"</svg>", "", "XML"},
		{"360", "470", "360 wide"},
		{"A log", " ", "title"},
		{"dark", "light", "dark"},
		{"background", "color", "background"},
		{"13px", "11px", "font"},
		{"12px", "11.5px", "font"},
		{"12px", "80%", "font"},
		{`"14"`, `"9"`, "font"},
	} {
		flaws := pictureFlaws(strings.Replace(good, c.from, c.to, 1))
		require.Len(t, flaws, 1, c)
		assert.Contains(t, flaws[0], c.flaw)
	}
}

// pictureFlaws lists the ways in which an SVG file falls short.
func pictureFlaws(picture string) []string {
	var svg struct {
		ViewBox string `xml:"viewBox,attr"`
		Title   string `xml:"title"`
		Style   string `xml:"style"`
	}
	if err := xml.Unmarshal([]byte(picture), &svg); err != nil {
		return []string{err.Error()}
	}
	var flaws []string
	if !strings.HasPrefix(svg.ViewBox, "0 0 360 ") {
		flaws = append(flaws, fmt.Sprintf("the viewBox %q is not 360 wide", svg.ViewBox))
	}
	if strings.TrimSpace(svg.Title) == "" {
		flaws = append(flaws, "it has no title")
	}
	if !strings.Contains(svg.Style, "@media (prefers-color-scheme: dark)") {
		flaws = append(flaws, "it has no dark scheme")
	}
	if !regexp.MustCompile(`svg \{[^}]*background: var\(--ground\)`).MatchString(svg.Style) {
		flaws = append(flaws, "it has no background of its own")
	}
	for _, font := range regexp.MustCompile(`\bfont(?:-size)?(?::|=")([^;}"]*)`).FindAllStringSubmatch(picture, -1) {
		if fontPixels(font[1]) < 12 {
			flaws = append(flaws, fmt.Sprintf("the font %q is not 12px or more", font[1]))
		}
	}
	return flaws
}

// fontPixels returns the size in a font's declaration, or 0 if it is not given in pixels.
func fontPixels(font string) float64 {
	size := regexp.MustCompile(`([\d.]+)(?:px|$)`).FindStringSubmatch(font)
	if size == nil {
		return 0
	}
	pixels, err := strconv.ParseFloat(size[1], 64)
	if err != nil {
		return 0
	}
	return pixels
}
