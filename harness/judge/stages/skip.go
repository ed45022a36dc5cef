package stages

import (
	"fmt"
	"net/http"

	"zeyrho/harness/rig"
	"zeyrho/harness/rig/cause"
	"zeyrho/harness/rig/curl"
	"zeyrho/harness/rig/history"
)

// This file leaves out a test, or a part of one, that a store cannot be put to.

// Lacks reports whether a status says that a server has nothing at a path.
func Lacks(status int) bool {
	return status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

// Absent is the kind of event that names a feature the store lacks. The test was
// skipped.
const Absent = "absent"

// skipUnreadableMessages skips a test that needs the messages of the pages.
func skipUnreadableMessages(r *rig.Run) {
	lacks := "messages that the harness can read"
	if c, ok := r.OnlyCluster(); ok && tap(c) != nil && tap(c).Err() != nil {
		lacks += fmt.Sprintf(" (%v)", tap(c).Err())
	}
	r.Rec.Event(history.Event{Kind: Absent, Text: lacks})
}

// recordUntested records that a part of the test cannot be run against this store, however often it is tried.
func recordUntested(r *rig.Run, what string) {
	r.Rec.Event(history.Event{Kind: cause.Untested, Text: what})
}

// lacksEndpoint reports whether the store has nothing at path.
func lacksEndpoint(r *rig.Run, path string) bool {
	a := r.Curl(curl.Request{Method: http.MethodPost, Path: path, Body: "{}"}, r.TheServer().Addr)
	return a.Response != nil && Lacks(a.StatusCode)
}

// ifEndpointExists makes s run only if the store has something at path.
func ifEndpointExists(path string, t Test) Test {
	return t.onlyIf(func(r *rig.Run) bool {
		lacks := lacksEndpoint(r, path)
		if lacks {
			r.Rec.Event(history.Event{Kind: Absent, Text: "POST " + path})
		}
		return !lacks
	})
}
