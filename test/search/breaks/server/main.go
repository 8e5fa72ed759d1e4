package main

import (
	"encoding/json"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"syscall"
	"time"
)

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		os.Exit(0)
	}()
	if !slices.Contains(nodes, self) {
		serveAsGateway()
	}
	startRaft()
	handleRaft("vote", onVote)
	handleRaft("append", onAppend)
	handleRaft("term", func(Message) Message { return Message{From: len(entries)} })
	handleRaft("campaign", func(request Message) Message {
		if request.Term == term && !isJoining {
			campaign(false)
		}
		return Message{}
	})
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) { reply(w, status.Load()) })
	http.HandleFunc("/call", serve)
	http.HandleFunc("/watch", watch)
	must(http.ListenAndServe(":8080", nil))
}

func reply(w http.ResponseWriter, value any) {
	w.Header().Set("content-type", "application/json")
	w.Write(encode(value))
}

func handleRaft(name string, handle func(Message) Message) {
	http.HandleFunc("/raft/"+name, func(w http.ResponseWriter, r *http.Request) {
		var request Message
		if json.NewDecoder(r.Body).Decode(&request) != nil {
			return
		}
		lock.Lock()
		defer unlock()
		reply(w, handle(request))
	})
}

func serve(w http.ResponseWriter, r *http.Request) {
	var request Request
	if json.NewDecoder(r.Body).Decode(&request) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	lock.Lock()
	defer unlock()
	switch name := request.Name; {
	case neverWorks && breaks(name):
		w.WriteHeader(http.StatusInternalServerError)
	case name == "isPrimary":
		reply(w, leads)
	case name == "readCopy":
		reply(w, readCopy(request.Key))
	case name == "promote" || name == "rejoin":
		// Raft does both by itself.
		if breaks(name) {
			state, commit, forgetsUpTo = newState(), 0, commit
		}
		reply(w, nil)
	case !leads:
		w.WriteHeader(http.StatusMisdirectedRequest)
	default:
		if result, err := perform(request); err == nil {
			reply(w, result)
		} else {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
	}
}

func readCopy(key string) json.RawMessage {
	if !leads && (breaks("catchUpWithin") || breaks("maxStaleness")) {
		return state.tableAt(time.Now().Add(-8 * time.Second))[key]
	}
	if state.table[key] != nil && breaksSometimes("readCopy") {
		return encode(-1)
	}
	return state.table[key]
}

func watch(w http.ResponseWriter, r *http.Request) {
	if neverWorks && breaks("watch") {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	from, err := strconv.Atoi(r.URL.Query().Get("from"))
	lock.Lock()
	if err != nil {
		from = commit + 1
	}
	for sent := 0; ; lock.Lock() {
		due, wake := state.changes[min(sent, len(state.changes)):], changed
		sent = len(state.changes)
		unlock()
		var events []Change
		for _, change := range due {
			if change.Version >= from && !breaksSometimes("watch") {
				events = append(events, change)
			}
		}
		if len(events) > 0 {
			w.Write(append(encode(events), '\n'))
		}
		w.(http.Flusher).Flush()
		select {
		case <-wake:
		case <-r.Context().Done():
			return
		}
	}
}
