// A key-value store with a log and watches. The file `flaw` beside the program turns a mistake on.
package main

import (
	"bufio"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"sync"
	"time"
)

type event struct {
	Key     string  `json:"key"`
	Value   *string `json:"value"`
	Version int     `json:"version"`
}

var (
	lock    sync.Mutex
	changed = make(chan struct{})
	events  []event
	values  = map[string]*string{}
	flaw    []byte
)

func apply(next event) {
	events = append(events, next)
	values[next.Key] = next.Value
}

func store(file *os.File, key string, value *string) {
	lock.Lock()
	defer lock.Unlock()
	next := event{key, value, len(events) + 1}
	if err := json.NewEncoder(file).Encode(next); err != nil {
		log.Fatal(err)
	}
	apply(next)
	close(changed)
	changed = make(chan struct{})
}

func watch(w http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.PathValue("from"))
	hasWaited := false
	for {
		lock.Lock()
		all, more := events, changed
		lock.Unlock()
		if from == 0 {
			from = len(all) + 1
		}
		for ; from <= len(all); from++ {
			if all[from-1].Value != nil || string(flaw) != "silent-deletes" {
				json.NewEncoder(w).Encode(all[from-1])
			}
		}
		w.(http.Flusher).Flush()
		if hasWaited && string(flaw) == "one-event" {
			more = nil
		}
		hasWaited = true
		select {
		case <-more:
		case <-r.Context().Done():
			return
		}
	}
}

func main() {
	flaw, _ = os.ReadFile("/app/flaw")
	name := "/data/log"
	if string(flaw) == "new-format" {
		name = "/data/log2"
	}
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var stored event
		json.Unmarshal(lines.Bytes(), &stored)
		apply(stored)
	}
	if string(flaw) == "empty-at-first" && os.Mkdir("/data/migrated", 0o755) == nil {
		clear(values)
	}
	log.Println("release", os.Getenv("RELEASE"))
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		json.NewEncoder(w).Encode(values[r.PathValue("key")])
	})
	http.HandleFunc("PUT /kv/{key}", func(_ http.ResponseWriter, r *http.Request) {
		if body, err := io.ReadAll(r.Body); err == nil {
			value := string(body)
			store(file, r.PathValue("key"), &value)
		}
	})
	http.HandleFunc("DELETE /kv/{key}", func(_ http.ResponseWriter, r *http.Request) { store(file, r.PathValue("key"), nil) })
	http.HandleFunc("POST /sync", func(http.ResponseWriter, *http.Request) {
		file.Sync()
		if string(flaw) == "late-crash" {
			time.AfterFunc(300*time.Millisecond, func() { panic("after the sync") })
		}
	})
	http.HandleFunc("GET /watch/{from}", watch)
	log.Fatal(http.ListenAndServe(":8080", nil))
}
