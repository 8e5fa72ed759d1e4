package main

import (
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/sethvargo/go-limiter/memorystore"
)

func main() {
	store, _ := memorystore.New(&memorystore.Config{Tokens: 65535, Interval: time.Second})
	if len(os.Args) > 1 {
		proof(store)
		return
	}
	http.HandleFunc("/search", func(w http.ResponseWriter, r *http.Request) {
		// The library has no cost, so each unit takes a token of its own.
		cost, _ := strconv.Atoi(r.FormValue("cost"))
		for range max(1, cost) {
			if _, _, _, ok, _ := store.Take(r.Context(), r.FormValue("user")); !ok {
				w.WriteHeader(429)
				return
			}
		}
	})
	panic(http.ListenAndServe(":8080", nil))
}
