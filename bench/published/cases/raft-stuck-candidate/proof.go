// Shows without pitchpole that hashicorp/raft can leave a connected majority without a leader.
// n1 and n3 are real. This program plays n2, whose old request to hand over reaches n3 just before a heartbeat of its next term.
package main

import (
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func play(handsOver bool) {
	var members raft.Configuration
	wires, nodes := map[string]*raft.InmemTransport{}, map[string]*raft.Raft{}
	for _, id := range []string{"n1", "n2", "n3"} {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		_, wires[id] = raft.NewInmemTransport(raft.ServerAddress(id))
	}
	for _, id := range []string{"n1", "n3"} {
		config, store, images := raft.DefaultConfig(), raft.NewInmemStore(), raft.NewInmemSnapshotStore()
		config.LocalID, config.LogOutput = raft.ServerID(id), io.Discard
		check(raft.BootstrapCluster(config, store, store, images, wires[id], members))
		node, err := raft.NewRaft(config, &raft.MockFSM{}, store, store, images, wires[id])
		check(err)
		nodes[id] = node
		wires["n2"].Connect(raft.ServerAddress(id), wires[id])
	}
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("n2"), Addr: []byte("n2")}
	entry := raft.AppendEntriesRequest{RPCHeader: header, Term: 2, PrevLogEntry: 1, PrevLogTerm: 1, Entries: []*raft.Log{{Index: 2, Term: 2, Type: raft.LogNoop}}}
	check(wires["n2"].AppendEntries("n1", "n1", &entry, &raft.AppendEntriesResponse{}))
	if handsOver {
		check(wires["n2"].TimeoutNow("n3", "n3", &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{}))
	}
	check(wires["n2"].AppendEntries("n3", "n3", &raft.AppendEntriesRequest{RPCHeader: header, Term: 2}, &raft.AppendEntriesResponse{}))

	wires["n1"].Connect("n3", wires["n3"])
	wires["n3"].Connect("n1", wires["n1"])
	time.Sleep(20 * time.Second)
	fmt.Printf("Handover %v: after 20 s, n1 is %v, and n3 is %v with the leader %q. ", handsOver, nodes["n1"].State(), nodes["n3"].State(), nodes["n3"].Leader())
}

func init() {
	proof = func() {
		play(false)
		play(true)
	}
}
