package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
)

func proof() {
	var whole atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); string(body) == "key" {
			whole.Add(1)
		}
		http.Error(w, "down", http.StatusServiceUnavailable)
	}))
	order(server.URL, "key")
	fmt.Printf("%s: %d of 3 attempts had the body\n", map[bool]string{true: "BUG", false: "OK"}[whole.Load() < 3], whole.Load())
}
