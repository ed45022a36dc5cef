// An empty store to start from. To run it by hand: PORT=7070 go run .
package main

import (
	"log"
	"net/http"
	"os"
)

func main() {
	http.HandleFunc("GET /kv/{key...}", func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusNotFound) // r.PathValue("key") is seats
	})
	http.HandleFunc("PUT /kv/{key...}", func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusNotImplemented) // not written yet
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
