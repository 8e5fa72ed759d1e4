// A key-value service on hashicorp/raft, with the library's default timeouts.
//
//	GET /kv/<key>   the value, or 404
//	PUT /kv/<key>   stores the body
//	POST /kv/<key>  appends the body to a JSON list
//	GET /status     {"role": "Leader", "term": 3}
//	POST /snapshot, /transfer/<node>, /leave/<node>, /join/<node>
//
// A node that is not the leader answers 421 and does nothing.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

var (
	self     = flag.String("id", "n1", "this node's host name")
	peers    = flag.String("peers", "n1", "all host names, with commas")
	verified = flag.Bool("verified-reads", false, "commit a barrier before each read")
	noSync   = flag.Bool("no-sync", false, "acknowledge entries without syncing them")
	noPre    = flag.Bool("no-pre-vote", false, "raise the term without asking first")
	forget   = flag.Bool("forget-votes", false, "keep the term and the vote in memory only")
	empty    = flag.Bool("empty-snapshots", false, "leave the values out of snapshots")
	noTail   = flag.Bool("no-trailing-logs", false, "keep no entries from before a snapshot")
)

type store struct {
	sync.Mutex
	values map[string]string
}

func (s *store) Apply(entry *raft.Log) any {
	parts := strings.SplitN(string(entry.Data), "\n", 3)
	method, key, value := parts[0], parts[1], parts[2]
	s.Lock()
	defer s.Unlock()
	if list, found := s.values[key]; method == "POST" && found {
		value = strings.TrimSuffix(list, "]") + "," + value + "]"
	} else if method == "POST" {
		value = "[" + value + "]"
	}
	s.values[key] = value
	return nil
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.Lock()
	defer s.Unlock()
	if *empty {
		return image("{}"), nil
	}
	data, err := json.Marshal(s.values)
	return image(data), err
}

func (s *store) Restore(from io.ReadCloser) error {
	s.Lock()
	defer s.Unlock()
	s.values = map[string]string{}
	return json.NewDecoder(from).Decode(&s.values)
}

type image []byte

func (image) Release() {}
func (i image) Persist(to raft.SnapshotSink) error {
	if _, err := to.Write(i); err != nil {
		return errors.Join(err, to.Cancel())
	}
	return to.Close()
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	flag.Parse()
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*self)
	config.LogLevel = "INFO"
	if *noTail {
		config.TrailingLogs = 0
	}
	config.PreVoteDisabled = *noPre
	state := &store{values: map[string]string{}}
	disk := must(boltdb.New(boltdb.Options{Path: "/data/raft.db", NoSync: *noSync}))
	must(0, must(os.Open("/data")).Sync())
	var votes raft.StableStore = disk
	if *forget {
		votes = raft.NewInmemStore()
	}
	images := must(raft.NewFileSnapshotStore("/data", 1, os.Stderr))
	address := must(net.ResolveTCPAddr("tcp", *self+":7000"))
	wire := must(raft.NewTCPTransport(":7000", address, 3, time.Second, os.Stderr))
	node := must(raft.NewRaft(config, state, disk, votes, images, wire))

	var members raft.Configuration
	for _, peer := range strings.Split(*peers, ",") {
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + ":7000")})
	}
	node.BootstrapCluster(members) // refused after a restart, which is fine

	mayRead := func() bool {
		if *verified {
			return node.Barrier(time.Second).Error() == nil
		}
		return node.State() == raft.Leader
	}

	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if !mayRead() {
			w.WriteHeader(421)
			return
		}
		state.Lock()
		value, found := state.values[r.PathValue("key")]
		state.Unlock()
		if !found {
			w.WriteHeader(404)
		}
		io.WriteString(w, value)
	})
	http.HandleFunc("/kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			err = node.Apply(append([]byte(r.Method+"\n"+r.PathValue("key")+"\n"), body...), time.Second).Error()
		}
		if errors.Is(err, raft.ErrNotLeader) {
			w.WriteHeader(421)
		} else if err != nil {
			w.WriteHeader(503)
		}
	})
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		for { // role and term must belong together
			term, role := node.CurrentTerm(), node.State()
			if term == node.CurrentTerm() {
				json.NewEncoder(w).Encode(map[string]any{"role": role.String(), "term": term})
				return
			}
		}
	})
	hook := func(route string, call func(raft.ServerID, raft.ServerAddress) raft.Future) {
		http.HandleFunc("POST "+route, func(w http.ResponseWriter, r *http.Request) {
			peer := r.PathValue("node")
			if err := call(raft.ServerID(peer), raft.ServerAddress(peer+":7000")).Error(); err != nil {
				http.Error(w, err.Error(), 503)
			}
		})
	}
	hook("/snapshot", func(raft.ServerID, raft.ServerAddress) raft.Future { return node.Snapshot() })
	hook("/transfer/{node}", node.LeadershipTransferToServer)
	hook("/leave/{node}", func(id raft.ServerID, _ raft.ServerAddress) raft.Future { return node.RemoveServer(id, 0, 0) })
	hook("/join/{node}", func(id raft.ServerID, at raft.ServerAddress) raft.Future { return node.AddVoter(id, at, 0, 0) })
	log.Fatal(http.ListenAndServe(":8080", nil))
}
