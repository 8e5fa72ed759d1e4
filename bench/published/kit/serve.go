// What the services in Go share.
package main

import (
	"encoding/json"
	"log"
	"net/http"
)

func orExit[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func serveJSON(route string, answer func(*http.Request) (any, error)) {
	http.HandleFunc(route, func(w http.ResponseWriter, r *http.Request) {
		body, err := answer(r)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(body)
	})
}
