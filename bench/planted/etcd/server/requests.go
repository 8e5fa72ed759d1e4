// The requests of clients, from their start to their answer.
package main

import (
	"crypto/rand"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type answer struct {
	status int
	body   any
}

var (
	done    = answer{200, true}
	refused = answer{421, nil}
	unknown = answer{503, nil}
)

type request struct {
	id     string
	result chan answer
	// Only for a read.
	key string
}

// Registers a request, and refuses it unless submit returns true.
func (n *node) begin(submit func(*request) bool) *request {
	r := &request{id: rand.Text(), result: make(chan answer, 1)}
	n.do(func() {
		n.waiting[r.id] = r
		if !submit(r) {
			n.finish(r.id, refused)
		}
	})
	return r
}

func (n *node) finish(id string, result answer) {
	if r, found := n.waiting[id]; found {
		delete(n.waiting, id)
		r.result <- result
	}
}

func (n *node) await(r *request) answer {
	timer := time.AfterFunc(requestTimeout, func() {
		n.do(func() { n.finish(r.id, unknown) })
	})
	defer timer.Stop()
	return <-r.result
}

func (n *node) write(c command) *request {
	return n.begin(func(r *request) bool {
		c.ID = r.id
		return n.raft.Propose(must(json.Marshal(c))) == nil
	})
}

func (n *node) changeMembers(kind pb.ConfChangeType, member uint64) *request {
	return n.begin(func(r *request) bool {
		return n.raft.ProposeConfChange(pb.ConfChange{Type: kind, NodeID: member, Context: []byte(r.id)}) == nil
	})
}

func (n *node) read(key string) *request {
	return n.begin(func(r *request) bool {
		if n.raft.BasicStatus().Lead == raft.None || !slices.Contains(n.members.Voters, n.id) {
			return false
		}
		r.key = key
		n.raft.ReadIndex([]byte(r.id))
		return true
	})
}

// Answers a read that the leader has confirmed. Returns false if it must wait for more entries.
func (n *node) finishRead(read raft.ReadState) bool {
	r, found := n.waiting[string(read.RequestCtx)]
	if !found {
		return true
	}
	if read.Index > n.applied {
		return false
	}
	n.finish(r.id, n.values.get(r.key))
	return true
}

func (n *node) state() (state raft.BasicStatus) {
	n.do(func() { state = n.raft.BasicStatus() })
	return state
}

func (n *node) status() answer {
	state := n.state()
	role := strings.TrimPrefix(state.RaftState.String(), "State")
	return answer{200, map[string]any{"role": role, "term": state.Term, "applied": state.Applied}}
}
