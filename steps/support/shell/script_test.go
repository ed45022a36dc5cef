package shell_test

import (
	"bytes"
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"zeyrho/steps/01-map/store"
	"zeyrho/steps/support/saved"
	"zeyrho/steps/support/shell"
)

var update = flag.Bool("update", false, "write what the shell answers to testdata")

// The files in testdata are conversations, meant to be read in order. The text after a ">"
// is typed in; the lines below it must match the answer to the letter.
func TestTheShellAnswersAsWritten(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			written, err := saved.ReadFile(file)
			require.NoError(t, err)
			var heard bytes.Buffer
			in := &script{strings.SplitAfter(string(written), "\n"), &heard}
			shell.Shell{Store: store.Open(), In: in, Out: &heard}.Run(t.Context())
			if *update {
				require.NoError(t, os.WriteFile(file, heard.Bytes(), 0o644))
				return
			}
			assert.Equal(t, string(written), heard.String())
		})
	}
}

// script types the requests of a conversation, one per Read. It also echoes the requests
// and comments to the writer that receives the answers.
type script struct {
	lines []string
	echo  io.Writer
}

func (s *script) Read(p []byte) (int, error) {
	for len(s.lines) > 0 {
		line := s.lines[0]
		s.lines = s.lines[1:]
		request, isRequest := strings.CutPrefix(line, ">")
		if isRequest || strings.HasPrefix(line, "#") || line == "\n" {
			_, _ = io.WriteString(s.echo, line)
		}
		if isRequest {
			return copy(p, strings.TrimPrefix(request, " ")), nil
		}
	}
	return 0, io.EOF
}
