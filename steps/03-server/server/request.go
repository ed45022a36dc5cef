package server

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"zeyrho/steps/01-map/kv"
	"zeyrho/steps/03-server/session"
)

// keyOf reads the key from what follows "/kv/" in an escaped path. The path is
// not normalised: a//b, .. and %2F are keys like any other.
func keyOf(r *http.Request, escaped string) (string, error) {
	if r.URL.RawQuery != "" || r.URL.ForceQuery {
		return "", invalid("a key takes no query; if the ? belongs to the key, write it as %%3F")
	}
	key, err := url.PathUnescape(escaped)
	if err != nil {
		return "", invalid("key: %v; write a percent sign as %%25", err)
	}
	if err := kv.CheckKey(key); err != nil {
		return "", err
	}
	return key, nil
}

// commandOf returns c with the condition from r's If-Match or If-None-Match header, if there is one.
func commandOf(r *http.Request, c kv.Command) (kv.Command, error) {
	match, hasMatch, err := single(r.Header, "If-Match")
	if err != nil {
		return c, err
	}
	none, hasNone, err := single(r.Header, "If-None-Match")
	switch {
	case err != nil:
		return c, err
	case hasMatch && hasNone:
		return c, invalid("send If-Match or If-None-Match, not both")
	case hasNone && none != "*":
		return c, invalid("If-None-Match: %.80q: it must be *, which means that the key must be absent", none)
	case hasNone:
		return c.IfAbsent(), nil
	case !hasMatch:
		return c, nil
	}
	v, err := ParseETag(match)
	if err != nil {
		return c, invalid(`If-Match: %v`, err)
	}
	return c.IfVersion(v), nil
}

// passesIfMatch reports whether a read's If-Match, if it has one, allows version v. Reads accept every
// form in RFC 9110, including lists of tags, because any program that speaks HTTP may send them.
func passesIfMatch(h http.Header, v kv.Version) bool {
	return h["If-Match"] == nil || anyTag(h["If-Match"], func(tag string) bool { return tag == ETag(v) })
}

// known reports whether If-None-Match says that the client already has version v.
func known(h http.Header, v kv.Version) bool {
	return anyTag(h["If-None-Match"], func(tag string) bool { return strings.TrimPrefix(tag, "W/") == ETag(v) })
}

// anyTag reports whether a header's lines contain the wildcard *, or an entity tag for which
// sought(tag) returns true.
func anyTag(lines []string, sought func(tag string) bool) bool {
	for _, line := range lines {
		for _, tag := range tags.FindAllString(line, -1) {
			if tag == "*" || sought(tag) {
				return true
			}
		}
	}
	return false
}

// tags matches each entity tag in a comma-separated header. A comma within the quotes belongs to the tag.
var tags = regexp.MustCompile(`\*|(W/)?"[^"]*"`)

// ETag formats v for the ETag header, as a decimal number in double quotes: version 17 becomes "17".
func ETag(v kv.Version) string { return `"` + strconv.FormatUint(uint64(v), 10) + `"` }

// ParseETag reads one entity tag that holds a version. It accepts exactly what ETag
// returns. It refuses a weak tag (W/"17"), which asks only for an equivalent value: a
// conditional write needs the exact version.
func ParseETag(s string) (kv.Version, error) {
	n, err := strconv.ParseUint(strings.Trim(s, `"`), 10, 64)
	if v := kv.Version(n); err == nil && ETag(v) == s {
		return v, nil
	}
	return 0, fmt.Errorf(`%.80q: it must be one version in quotes, such as "17"`, s)
}

// checkWhole returns an error if a request's headers say that its body is only part of the value
// (Content-Range), or is compressed (Content-Encoding).
func checkWhole(h http.Header) error {
	if h["Content-Range"] != nil {
		return invalid("Content-Range: a value must be put as a whole; send all of it, without this header")
	}
	if c := h.Get("Content-Encoding"); c != "" && !strings.EqualFold(c, "identity") {
		p := NewProblem(http.StatusUnsupportedMediaType, CodeEncoded, "Content-Encoding: %.80q: a value is stored as it arrives; send it as it is, or leave out this header", c)
		p.Header = http.Header{"Accept-Encoding": {"identity"}}
		return p
	}
	return nil
}

// identityOf returns the session and request number in r's Idempotency-Key header; ok is false if there is no such header.
func identityOf(r *http.Request) (id session.Identity, ok bool, err error) {
	text, ok, err := single(r.Header, "Idempotency-Key")
	if err != nil || !ok {
		return id, false, err
	}
	if n := len(text); n > 1 && text[0] == '"' && text[n-1] == '"' {
		text = text[1 : n-1] // the IETF draft for Idempotency-Key puts the value in quotes
	}
	id, err = session.ParseIdentity(text)
	if err != nil {
		return id, false, invalid("Idempotency-Key: %v; get a session from POST /sessions", err)
	}
	return id, true, nil
}

// single returns the value of the named header, and whether it is present. A repeated header is an error.
func single(h http.Header, name string) (value string, ok bool, err error) {
	switch all := h[name]; len(all) {
	case 0:
		return "", false, nil
	case 1:
		return all[0], true, nil
	}
	return "", false, invalid("%s: duplicate header; send it once", name)
}

// rangeOf parses the query parameters of a scan (prefix, after, limit) into a key range.
func rangeOf(r *http.Request) (kv.Range, error) {
	var rg kv.Range
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return rg, invalid("query: %v; escape & as %%26, ; as %%3B and %% as %%25", err)
	}
	for name, values := range query {
		if len(values) > 1 {
			return rg, invalid("query: duplicate parameter %.80q; send it once", name)
		}
		switch value := values[0]; name {
		case "prefix":
			rg.Prefix = value
		case "after":
			rg.After = value
		case "limit":
			if rg.Limit, err = parseLimit(value); err != nil {
				return rg, err
			}
		default:
			return rg, invalid("query: unknown parameter %.80q; the parameters are prefix, after and limit", name)
		}
	}
	return rg, nil
}

func parseLimit(s string) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < 0 {
		return 0, invalid("limit: %.80q: it must be a number from 1 to %d, or 0 for %d", s, kv.MaxScan, kv.MaxScan)
	}
	return n, nil
}
