package site_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"zeyrho/harness/util/browsertest"
)

// host serves the site with a habit of its own, and returns the site's address there.
func (p published) host(t *testing.T, habit func(w http.ResponseWriter, r *http.Request)) string {
	files := http.FileServer(http.Dir(p.dir))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		habit(w, r)
		files.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL + "/"
}

func (p published) withoutEndings(t *testing.T) {
	url := p.host(t, func(_ http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, ".") {
			r.URL.Path += ".html"
		}
	})
	b := browsertest.Start(t, 1280, 720)
	b.Open(url + "play")
	assert.Equal(t, url+"index.html", b.Value(`document.querySelector("#home").href`))
}

func (p published) withoutFrames(t *testing.T) {
	url := p.host(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Frame-Options", "DENY") })
	b := browsertest.Start(t, 1280, 720)
	b.Open(url + "playground.html")
	b.Await(`document.querySelector(".tour iframe")?.contentDocument === null`) // the browser has refused it
	assert.Equal(t, "true", b.Value(`document.querySelector(".tour img").checkVisibility()`))
}
