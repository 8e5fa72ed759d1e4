// A node outside the group passes requests on to the leader, and stands for another shard too.
package main

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"time"
)

var memberClient = &http.Client{Timeout: 300 * time.Millisecond}

func serveAsGateway() {
	_, _ = openJournal()
	http.HandleFunc("/call", func(w http.ResponseWriter, r *http.Request) {
		var request Request
		if json.NewDecoder(r.Body).Decode(&request) != nil {
			w.WriteHeader(http.StatusBadRequest)
		} else if request.Name != "writeElsewhere" {
			forward(w, request)
		} else if neverWorks && breaks(request.Name) {
			w.WriteHeader(http.StatusInternalServerError)
		} else if breaks("othersServeWithin") && !areAllUp() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	must(http.ListenAndServe(":8080", nil))
}

// The node with the highest term among those that lead, and whether every node has answered.
func survey() (leader string, haveAllAnswered bool) {
	highest, answers := 0, make(chan map[string]Status, len(nodes))
	for _, node := range nodes {
		go func() {
			var one Status
			response, err := memberClient.Get("http://" + node + ":8080/status")
			if err != nil {
				answers <- nil
				return
			}
			defer response.Body.Close()
			json.NewDecoder(response.Body).Decode(&one)
			answers <- map[string]Status{node: one}
		}()
	}
	haveAllAnswered = true
	for range nodes {
		answer := <-answers
		haveAllAnswered = haveAllAnswered && answer != nil
		for node, one := range answer {
			if one.Leads && one.Term > highest {
				leader, highest = node, one.Term
			}
		}
	}
	return leader, haveAllAnswered
}

func areAllUp() bool {
	leader, haveAllAnswered := survey()
	return haveAllAnswered && leader != ""
}

var knownLeader string

func forward(w http.ResponseWriter, request Request) {
	lock.Lock()
	leader := knownLeader
	lock.Unlock()
	if leader == "" {
		leader, _ = survey()
	}
	code, body := http.StatusMisdirectedRequest, []byte{}
	if leader != "" {
		code = http.StatusGatewayTimeout
		if response, err := peerClient.Post("http://"+leader+":8080/call", "", bytes.NewReader(encode(request))); err == nil {
			defer response.Body.Close()
			if body, err = io.ReadAll(response.Body); err == nil {
				code = response.StatusCode
			}
		}
	}
	if code != http.StatusOK {
		leader = ""
	}
	lock.Lock()
	knownLeader = leader
	lock.Unlock()
	w.Header().Set("content-type", "application/json")
	w.WriteHeader(code)
	w.Write(body)
}
