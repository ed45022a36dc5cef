package curl

import (
	"fmt"
	"net/http"
	"strings"

	"zeyrho/harness/rig/describe"
	"zeyrho/harness/util/plain"
)

// This file keeps a request and its curl command the same, so that a reader can repeat what the judge did.

// AddDefaultHeaders adds the headers that curl sends with a request of this method, unless header has them already.
func AddDefaultHeaders(header http.Header, method string) {
	defaults := map[string]string{"User-Agent": "curl/8", "Accept": "*/*"}
	if takesBody(method) {
		defaults["Content-Type"] = "application/x-www-form-urlencoded" // whatever the body is
	}
	for name, value := range defaults {
		if header.Get(name) == "" {
			header.Set(name, value)
		}
	}
}

// Head returns the beginning of a request as curl writes it, for a caller that writes to a connection itself.
// The caller adds its own headers and the empty line.
func Head(method, path, addr string) string {
	header := http.Header{}
	AddDefaultHeaders(header, method)
	var lines strings.Builder
	header.Write(&lines)
	return fmt.Sprintf("%s %s HTTP/1.1\r\nHost: %s\r\n%s", method, path, addr, &lines)
}

func takesBody(method string) bool { return method == http.MethodPut || method == http.MethodPost }

const (
	longestCommand = 2000 // in bytes
	longBody       = 200  // a longer body is generated, if it repeats itself
	longestPattern = 32   // of the beginning of such a body, and of the part that repeats
)

// String returns one line for a shell that sends exactly q, assuming that the store listens on port 7070.
// A shortened command would send something else, so a request that is too long is described instead.
func (q Request) String() string {
	command := "curl -i"
	if q.Method != http.MethodGet {
		command += " -X " + q.Method
	}
	command += " " + describe.Quoted("http://127.0.0.1:7070"+q.Path)
	for line := range strings.Lines(q.Header) {
		command += " -H " + describe.Word(strings.TrimSpace(line))
	}
	if takesBody(q.Method) {
		command = withBody(command, q.Body)
	}
	if len(command) > longestCommand {
		return fmt.Sprintf("%s %s, with a body of %d bytes (too long to show as a command)", q.Method, describe.Excerpt(q.Path), len(q.Body))
	}
	return command
}

// withBody makes a curl command send body. An argument cannot hold a zero byte, and -d takes @ for the start of a
// file's name, so such bodies go through a pipe.
func withBody(command, body string) string {
	piped := " | " + command + " --data-binary @-"
	if source, ok := generatorOf(body); ok {
		return source + piped
	}
	if !isVisible(body) || strings.HasPrefix(body, "@") {
		return printfOf(body) + piped
	}
	return command + " -d " + describe.Word(body)
}

// generatorOf returns a command that prints a long body, if all but its beginning repeats a short pattern.
func generatorOf(body string) (command string, ok bool) {
	if len(body) <= longBody {
		return "", false
	}
	for start := range longestPattern {
		rest := body[start:]
		for size := 1; size <= longestPattern; size++ {
			pattern := rest[:size]
			if !strings.HasPrefix(rest, rest[size:]) || !isVisible(pattern) || pattern[0] == '-' {
				continue
			}
			command = fmt.Sprintf(`yes %s | tr -d '\n'`, describe.Word(pattern))
			if start > 0 {
				command = fmt.Sprintf("(%s; %s)", printfOf(body[:start]), command)
			}
			return fmt.Sprintf("%s | head -c %d", command, len(body)), true
		}
	}
	return "", false
}

var printfEscapes = map[byte]string{'\n': `\n`, '\r': `\r`, '\t': `\t`, '\\': `\\`, '%': "%%"}

// printfOf returns a command that prints text. POSIX's printf knows octal escapes only.
func printfOf(text string) string {
	var format strings.Builder
	for i, b := range []byte(text) {
		switch {
		case printfEscapes[b] != "":
			format.WriteString(printfEscapes[b])
		case b < ' ', b > '~', b == '-' && i == 0: // the last would be an option
			fmt.Fprintf(&format, `\%03o`, b)
		default:
			format.WriteByte(b)
		}
	}
	return "printf " + describe.Quoted(format.String())
}

// isVisible reports whether text survives being copied from one line of a terminal.
func isVisible(text string) bool {
	return plain.Printable(text) == text && !strings.ContainsAny(text, "\n\t")
}
