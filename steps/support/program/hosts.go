package program

import (
	"fmt"
	"net/url"
	"strings"

	"zeyrho/steps/support/saved"
)

// hostList is the value of -allow-host. The flag may be repeated.
type hostList []string

// String implements flag.Value. A shell passes this text on to the nodes that it starts.
func (l *hostList) String() string { return strings.Join(*l, ",") }

// Set implements flag.Value.
func (l *hostList) Set(text string) error {
	for _, name := range saved.List(text) {
		u, err := url.Parse("//" + name)
		if err != nil || u.Host != name || u.Hostname() == "" || strings.Contains(name, "*") {
			return fmt.Errorf("%.80q must be a host name such as store.example, without a scheme, a path or a wildcard", name)
		}
		*l = append(*l, name)
	}
	return nil
}
