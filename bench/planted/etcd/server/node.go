// Drives the library: stores, sends and applies what it has ready.
package main

import (
	"encoding/json"
	"slices"
	"sync"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type node struct {
	sync.Mutex
	id      uint64
	raft    *raft.RawNode
	disk    *disk
	send    func(pb.Message)
	values  store
	members pb.ConfState
	applied uint64
	// The number of log entries to keep after a snapshot.
	kept           uint64
	waiting        map[string]*request
	confirmedReads []raft.ReadState
}

func startNode(id uint64, size int, folder string, kept uint64) *node {
	first := pb.Snapshot{Data: []byte("{}"), Metadata: pb.SnapshotMetadata{Index: 1, Term: 1}}
	for i := range size {
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, uint64(i+1))
	}
	n := &node{id: id, disk: openDisk(folder, first), kept: kept, waiting: map[string]*request{}}
	n.restore(must(n.disk.Snapshot()))
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID:                        id,
		Storage:                   n.disk,
		Applied:                   n.applied,
		ElectionTick:              10,
		HeartbeatTick:             2,
		MaxSizePerMsg:             1 << 20,
		MaxInflightMsgs:           256,
		CheckQuorum:               true,
		PreVote:                   true,
		DisableProposalForwarding: true,
		StepDownOnRemoval:         true,
	}))
	return n
}

// Runs an action under the node's lock, and then all the work that follows from it.
func (n *node) do(action func()) {
	n.Lock()
	defer n.Unlock()
	defer exitOnPanic()
	action()
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.disk.save(record{ready.Snapshot, ready.HardState, ready.Entries}, ready.MustSync)
		for _, message := range ready.Messages {
			n.send(message)
		}
		if !raft.IsEmptySnap(ready.Snapshot) {
			n.restore(ready.Snapshot)
		}
		for _, entry := range ready.CommittedEntries {
			n.apply(entry)
		}
		n.confirmedReads = slices.DeleteFunc(append(n.confirmedReads, ready.ReadStates...), n.finishRead)
		n.raft.Advance(ready)
		// A new member accepts only a snapshot that lists it.
		if slices.ContainsFunc(ready.CommittedEntries, changesMembers) {
			n.snapshot()
		}
	}
}

func changesMembers(entry pb.Entry) bool {
	return entry.Type == pb.EntryConfChange
}

func (n *node) apply(entry pb.Entry) {
	n.applied = entry.Index
	if changesMembers(entry) {
		var change pb.ConfChange
		check(change.Unmarshal(entry.Data))
		n.finish(string(change.Context), n.applyChange(change))
	} else if len(entry.Data) > 0 {
		var c command
		check(json.Unmarshal(entry.Data, &c))
		n.finish(c.ID, n.values.apply(c, entry.Index))
	}
}

func (n *node) applyChange(change pb.ConfChange) answer {
	removesMember := change.Type == pb.ConfChangeRemoveNode && slices.Contains(n.members.Voters, change.NodeID)
	if removesMember && len(n.members.Voters) <= 2 {
		return answer{409, "two members must remain"}
	}
	n.members = *n.raft.ApplyConfChange(change)
	return done
}

func (n *node) snapshot() {
	if n.applied <= must(n.disk.Snapshot()).Metadata.Index {
		return
	}
	must(n.disk.CreateSnapshot(n.applied, &n.members, must(json.Marshal(n.values))))
	if n.applied >= must(n.disk.FirstIndex())+n.kept {
		check(n.disk.Compact(n.applied - n.kept))
	}
	n.disk.rewrite()
}

func (n *node) restore(snapshot pb.Snapshot) {
	n.values = store{}
	check(json.Unmarshal(snapshot.Data, &n.values))
	n.members, n.applied = snapshot.Metadata.ConfState, snapshot.Metadata.Index
}

// Tells the library whether a message has arrived.
func (n *node) reportSent(message pb.Message, arrived bool) {
	status := raft.SnapshotFinish
	if !arrived {
		status = raft.SnapshotFailure
		n.raft.ReportUnreachable(message.To)
	}
	if message.Type == pb.MsgSnap {
		n.raft.ReportSnapshot(message.To, status)
	}
}
