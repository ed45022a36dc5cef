//go:build !nohttp

package matrix

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/curl"
)

// httpScenarios returns the scenarios whose files have the build constraint !nohttp. They have no cell before step 03.
func httpScenarios() []Scenario {
	return []Scenario{
		slowClients(), blindRetry(), lostReply(), lostReplyAndKill(), diskGone(), diskErrors(), bitRot(), rollingRestart(), overload(),
		hastyPromotion(), sharedMessages(), prepareAndKill(), moverDies(), movingKeys(), movingLists(), movingBank(), operatorsDay(),
	}
}

// getJSON gets path from node i and decodes the JSON.
func getJSON(c *rig.Cluster, i int, path string, into any) error {
	a := c.R.Send(time.Second, curl.Request{Method: http.MethodGet, Path: path}, c.Node(i).Addr)
	if !a.OK() {
		return fmt.Errorf("GET %s got the answer %s", path, a)
	}
	return json.Unmarshal([]byte(a.Text), into)
}
