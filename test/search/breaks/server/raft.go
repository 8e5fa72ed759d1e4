// Raft with pre-vote and a check of the quorum, but without snapshots. One node is a group too.
// A removed member keeps its vote, and only gives up the lead.
package main

import (
	"bytes"
	"encoding/json"
	"math/rand"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

type Entry struct {
	Term    int
	Command *Command `json:",omitempty"`
}

// The term and the vote, and the entries that replace the log from an index on.
type Record struct {
	Term, From int
	Vote       string
	Entries    []Entry
}

type Message struct {
	Term, From, PreviousTerm, Commit int
	Node                             string
	Entries                          []Entry
	IsPreVote, Ok                    bool
}

const (
	heartbeat      = 100 * time.Millisecond
	leastTimeout   = 400 * time.Millisecond
	entriesPerCall = 500
)

var (
	lock         sync.Mutex
	self, _      = os.Hostname()
	nodes        = strings.Split(os.Getenv("NODES"), ",")
	peers        = slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return node == self })
	majority     = len(nodes)/2 + 1
	term, commit int
	vote         string
	entries      = []Entry{{}}
	leads        bool
	hasLed       bool
	// It started with an empty disk in a group that has a past, so it must not vote until it has caught up.
	isJoining      bool
	heardAt, dueAt time.Time
	next, match    = map[string]int{}, map[string]int{}
	answeredAt     = map[string]time.Time{}
	kicks          = map[string]chan struct{}{}
	waiting        = map[int]chan any{}
	// The flaws that lose data leave out the entries up to this index.
	forgetsUpTo int
	// It can be read while a sync hangs.
	status     atomic.Value
	peerClient = &http.Client{Timeout: leastTimeout}
)

type Status struct {
	Leads bool `json:"leads"`
	Term  int  `json:"term"`
}

func unlock() {
	status.Store(Status{leads, term})
	lock.Unlock()
}

func adopt(record Record) {
	term, vote = record.Term, record.Vote
	if len(record.Entries) > 0 {
		entries = append(entries[:record.From], record.Entries...)
	}
}

func persist(record Record) {
	save(record)
	adopt(record)
}

func startRaft() {
	records, wasDamaged := openJournal()
	for _, text := range records {
		var record Record
		must(json.Unmarshal(text, &record))
		adopt(record)
	}
	hasLed = vote == self
	if wasDamaged && breaks("toleratesDamagedMinority") || hasLed && breaks("toleratesRestart") {
		forgetsUpTo = len(entries) - 1
	}
	isJoining = len(entries) == 1 && len(peers) > 0
	lock.Lock()
	postpone()
	if len(peers) == 0 {
		campaign(false)
	}
	unlock()
	for _, peer := range peers {
		kicks[peer] = make(chan struct{}, 1)
	}
	for _, peer := range peers {
		go replicateTo(peer)
	}
	if len(peers) > 0 {
		go tick()
	}
}

func postpone() {
	timeout := leastTimeout + time.Duration(rand.Int63n(int64(leastTimeout)))
	if breaks("failoverWithin") && term > 0 {
		timeout += 5 * time.Second
	}
	dueAt = time.Now().Add(timeout)
}

func tick() {
	for range time.Tick(heartbeat / 2) {
		lock.Lock()
		switch {
		case isJoining:
			isJoining = !isGroupNew() && isJoining
		case leads && !hasQuorum() && !breaks("stepDownWithin") && !breaks("fenced"):
			leads = false
			postpone()
		case leads && state.removed == self:
			if peer := peers[rand.Intn(len(peers))]; match[peer] == len(entries)-1 {
				call(peer, "/raft/campaign", Message{Term: term})
			}
		case !leads && time.Now().After(dueAt):
			campaign(!breaks("stableLeader"))
		}
		unlock()
	}
}

func isGroupNew() bool {
	for _, peer := range peers {
		reply, ok := call(peer, "/raft/term", Message{})
		if !ok || reply.From > 1 {
			return false
		}
	}
	return true
}

func isSilent(peer string) bool {
	return time.Since(answeredAt[peer]) > leastTimeout
}

func hasQuorum() bool {
	count := 1
	for _, peer := range peers {
		age := time.Since(answeredAt[peer])
		if breaks("toleratesClockJumps") {
			age = time.Now().Round(0).Sub(answeredAt[peer])
		}
		if age < leastTimeout {
			count++
		}
	}
	return count >= majority
}

func follow(newer int) {
	if newer > term {
		leads = false
		persist(Record{Term: newer})
	}
}

// Gives up the lock meanwhile.
func call(peer, path string, message Message) (reply Message, ok bool) {
	body := encode(message)
	unlock()
	defer lock.Lock()
	response, err := peerClient.Post("http://"+peer+":8080"+path, "", bytes.NewReader(body))
	if err != nil {
		return reply, false
	}
	defer response.Body.Close()
	return reply, json.NewDecoder(response.Body).Decode(&reply) == nil
}

func campaign(isPreVote bool) {
	postpone()
	asked := term + 1
	if !isPreVote {
		leads = false
		persist(Record{Term: asked, Vote: self})
	}
	request := Message{Term: asked, Node: self, From: len(entries), PreviousTerm: entries[len(entries)-1].Term, IsPreVote: isPreVote}
	during, votes := term, 0
	count := func() {
		if votes++; votes != majority {
			return
		} else if isPreVote {
			campaign(false)
		} else {
			lead()
		}
	}
	count()
	for _, peer := range peers {
		go func() {
			lock.Lock()
			defer unlock()
			reply, ok := call(peer, "/raft/vote", request)
			if follow(reply.Term); ok && reply.Ok && term == during && !leads {
				count()
			}
		}()
	}
}

func lead() {
	leads, hasLed = true, true
	for _, peer := range peers {
		next[peer], match[peer], answeredAt[peer] = len(entries), 0, time.Now()
	}
	propose(nil)
}

func onVote(request Message) Message {
	last := entries[len(entries)-1].Term
	mayWin := !isJoining && (request.PreviousTerm > last || request.PreviousTerm == last && request.From >= len(entries))
	if request.IsPreVote {
		return Message{Term: term, Ok: mayWin && request.Term > term && !leads && time.Since(heardAt) >= leastTimeout}
	}
	follow(request.Term)
	ok := mayWin && request.Term == term && (vote == "" || vote == request.Node)
	if ok {
		persist(Record{Term: term, Vote: request.Node})
		postpone()
	}
	return Message{Term: term, Ok: ok}
}

func onAppend(request Message) Message {
	if follow(request.Term); request.Term < term {
		return Message{Term: term}
	}
	heardAt = time.Now()
	postpone()
	if hasLed && breaks("rejoins") {
		return Message{Term: term, From: request.From}
	}
	if request.From > len(entries) || entries[request.From-1].Term != request.PreviousTerm {
		return Message{Term: term, From: min(commit+1, request.From-1)}
	}
	if isJoining && request.Commit > 1 && forgetsUpTo == 0 {
		if isRestarted = true; breaks("toleratesWipedMinority") {
			forgetsUpTo = request.Commit
		}
	}
	for offset, entry := range request.Entries {
		if index := request.From + offset; index == len(entries) || entries[index].Term != entry.Term {
			replaceFrom(index, request.Entries[offset:], request.Node)
			break
		}
	}
	last := request.From + len(request.Entries) - 1
	isJoining = isJoining && last < request.Commit
	commitUpTo(min(request.Commit, last))
	return Message{Term: term, Ok: true}
}

// Taking the leader as its vote keeps a node that has lost its disk from voting twice in that term.
func replaceFrom(index int, newer []Entry, leader string) {
	persist(Record{Term: term, Vote: leader, From: index, Entries: newer})
	for waited, answer := range waiting {
		if waited >= index {
			close(answer)
			delete(waiting, waited)
		}
	}
	// Only a flaw commits an entry that is later replaced.
	if index <= commit {
		state, commit = newState(), 0
	}
}

func replicateTo(peer string) {
	for {
		lock.Lock()
		isBehind := leads && sendEntries(peer)
		unlock()
		if !isBehind {
			select {
			case <-kicks[peer]:
			case <-time.After(heartbeat):
			}
		}
	}
}

func sendEntries(peer string) (isBehind bool) {
	from, during, sentAt := next[peer], term, time.Now()
	batch := entries[from:min(len(entries), from+entriesPerCall)]
	request := Message{Term: term, Node: self, From: from, PreviousTerm: entries[from-1].Term, Entries: batch, Commit: commit}
	reply, ok := call(peer, "/raft/append", request)
	if follow(reply.Term); !ok || !leads || term != during {
		return false
	}
	answeredAt[peer] = sentAt
	if breaks("toleratedDelay") && time.Since(sentAt) > 70*time.Millisecond {
		leads = false
		return false
	}
	if !reply.Ok {
		next[peer], match[peer] = max(1, reply.From), 0
		return next[peer] < from
	}
	next[peer], match[peer] = from+len(batch), from+len(batch)-1
	advance()
	return next[peer] < len(entries) || request.Commit < commit
}

func advance() {
	reached := []int{len(entries) - 1}
	for _, peer := range peers {
		reached = append(reached, match[peer])
	}
	slices.Sort(reached)
	index := reached[len(reached)-majority]
	if breaks("failsOver") || breaks("maxLoss") || breaks("fenced") {
		index = len(entries) - 1
	}
	if entries[index].Term == term {
		commitUpTo(index)
	}
}

// The channel gets the result of the command, or is closed if its entry is replaced.
func propose(command *Command) chan any {
	answer := make(chan any, 1)
	waiting[len(entries)] = answer
	persist(Record{Term: term, Vote: vote, From: len(entries), Entries: []Entry{{term, command}}})
	for _, kick := range kicks {
		select {
		case kick <- struct{}{}:
		default:
		}
	}
	advance()
	return answer
}

func commitUpTo(index int) {
	for commit < index {
		commit++
		var result any
		if command := entries[commit].Command; command != nil && commit > forgetsUpTo {
			result = state.apply(*command, commit)
		}
		if answer := waiting[commit]; answer != nil {
			answer <- result
			delete(waiting, commit)
		}
	}
}
