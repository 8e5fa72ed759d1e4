// The durable log: one file with a checksum and a record on each line. A snapshot replaces the file.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type record struct {
	Snapshot pb.Snapshot  `json:",omitzero"`
	State    pb.HardState `json:",omitzero"`
	Entries  []pb.Entry   `json:",omitempty"`
}

type disk struct {
	*raft.MemoryStorage
	folder string
	file   *os.File
}

// Reads the log up to its first incomplete record. An empty log starts with the given snapshot.
func openDisk(folder string, first pb.Snapshot) *disk {
	d := &disk{MemoryStorage: raft.NewMemoryStorage(), folder: folder}
	d.file = must(os.OpenFile(folder+"/log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600))
	content := must(io.ReadAll(d.file))
	end := 0
	for line := range bytes.Lines(content) {
		_, text, _ := bytes.Cut(bytes.TrimSpace(line), []byte(" "))
		if !bytes.Equal(line, withChecksum(text)) {
			break
		}
		var r record
		check(json.Unmarshal(text, &r))
		d.remember(r)
		end += len(line)
	}
	check(d.file.Truncate(int64(end)))
	check(d.file.Sync())
	d.syncFolder()
	if end == 0 {
		d.save(record{Snapshot: first, State: pb.HardState{Term: first.Metadata.Term, Commit: first.Metadata.Index}}, true)
	}
	return d
}

func (d *disk) save(r record, mustSync bool) {
	d.remember(r)
	if !raft.IsEmptySnap(r.Snapshot) {
		d.rewrite()
	} else if !raft.IsEmptyHardState(r.State) || len(r.Entries) > 0 {
		d.write(r, mustSync)
	}
}

func (d *disk) remember(r record) {
	if !raft.IsEmptySnap(r.Snapshot) {
		check(d.ApplySnapshot(r.Snapshot))
	}
	if !raft.IsEmptyHardState(r.State) {
		check(d.SetHardState(r.State))
	}
	check(d.Append(r.Entries))
}

// Replaces the file with the latest snapshot and all that follows it.
func (d *disk) rewrite() {
	state, _, err := d.InitialState()
	check(err)
	r := record{Snapshot: must(d.Snapshot()), State: state}
	if covered, last := r.Snapshot.Metadata.Index, must(d.LastIndex()); last > covered {
		r.Entries = must(d.Entries(covered+1, last+1, math.MaxUint64))
	}
	check(d.file.Close())
	d.file = must(os.Create(d.folder + "/log.new"))
	d.write(r, true)
	check(os.Rename(d.folder+"/log.new", d.folder+"/log"))
	d.syncFolder()
}

func (d *disk) write(r record, mustSync bool) {
	must(d.file.Write(withChecksum(must(json.Marshal(r)))))
	if mustSync {
		check(d.file.Sync())
	}
}

func (d *disk) syncFolder() {
	folder := must(os.Open(d.folder))
	defer folder.Close()
	check(folder.Sync())
}

func withChecksum(text []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(text), text)
}
