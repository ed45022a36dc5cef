package scenario

import (
	"encoding/json"
	"fmt"
)

// reusedNumber sends different requests under the number of a request that has been answered. Only
// the original request may be sent again.
func (r *Run) reusedNumber(addr string) {
	var opened struct{ Session string }
	a := r.send(patience, ask{method: "POST", path: "/sessions"}, addr)
	r.must(a.err)
	r.must(json.Unmarshal([]byte(a.body), &opened))
	request := func(method, key, condition, value string) string {
		return fmt.Sprintf("%s /kv/%s HTTP/1.1\r\nHost: h\r\nIdempotency-Key: %s/1\r\n%sContent-Length: %d\r\n\r\n%s", method, key, opened.Session, condition, len(value), value)
	}
	const never = "If-Match: \"1\"\r\n" // so nothing is written
	r.refusesRequests([]badRequest{
		{request("PUT", "k", never, "v"), 412},
		{request("PUT", "k", never, "w"), 422},
		{request("PUT", "l", never, "v"), 422},
		{request("PUT", "k", "", "v"), 422},
		{request("DELETE", "k", never, ""), 422},
		{request("PUT", "k", never, "v"), 412},
	}, addr)
}
