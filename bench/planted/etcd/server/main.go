// A key-value service on etcd's Raft library, with the flags and routes that ../../pitchpole.config.ts uses.
// Every member serves reads. Only the leader takes writes, and the others answer 421 and do nothing.
// ../edits refers to the line numbers of the files in this folder.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
)

const requestTimeout = 5 * time.Second

func main() {
	self := flag.String("id", "n1", "this node's host name")
	peers := flag.String("peers", "n1", "all host names, with commas")
	every := flag.Duration("snapshot-every", time.Minute, "the shortest time between periodic snapshots")
	kept := flag.Uint64("trailing-logs", 1000, "log entries to keep after a snapshot")
	flag.Parse()
	hosts := strings.Split(*peers, ",")
	idOf := func(host string) uint64 { return uint64(slices.Index(hosts, host) + 1) }

	n := startNode(idOf(*self), len(hosts), "/data", *kept)
	connect(n, hosts)
	go func() {
		for range time.Tick(50 * time.Millisecond) {
			n.do(n.raft.Tick)
		}
	}()
	go func() {
		for {
			time.Sleep(*every + rand.N(*every))
			n.do(n.snapshot)
		}
	}()

	route("GET /status", func(*http.Request) answer { return n.status() })
	route("GET /versioned/{key}", func(r *http.Request) answer { return n.await(n.read(r.PathValue("key"))) })
	write := func(operation string) func(*http.Request) answer {
		return func(r *http.Request) answer {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return unknown
			}
			return n.await(n.write(command{Operation: operation, Key: r.PathValue("key"), Value: string(body)}))
		}
	}
	route("PUT /kv/{key}", write("PUT"))
	route("POST /cas/{key}", write("CAS"))
	route("POST /delete/{key}", write("DELETE"))
	route("POST /snapshot", func(*http.Request) answer {
		n.do(n.snapshot)
		return done
	})
	route("POST /transfer/{node}", func(r *http.Request) answer { return transfer(n, idOf(r.PathValue("node"))) })
	route("POST /leave/{node}", func(r *http.Request) answer {
		return n.await(n.changeMembers(pb.ConfChangeRemoveNode, idOf(r.PathValue("node"))))
	})
	route("POST /join/{node}", func(r *http.Request) answer {
		if result := n.await(n.changeMembers(pb.ConfChangeAddNode, idOf(r.PathValue("node")))); result != done {
			return result
		}
		// A node uses a change only once it knows it to be committed. One more entry tells a majority that.
		if n.await(n.write(command{})) != done {
			return unknown
		}
		return done
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func route(pattern string, handle func(*http.Request) answer) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		result := handle(r)
		w.WriteHeader(result.status)
		json.NewEncoder(w).Encode(result.body)
	})
}

// Asks for a handover, and waits up to a second for it.
func transfer(n *node, to uint64) answer {
	n.do(func() { n.raft.TransferLeader(to) })
	for range 50 {
		time.Sleep(20 * time.Millisecond)
		if n.state().Lead == to {
			return done
		}
	}
	return unknown
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// Ends the process after a panic, from which net/http would otherwise recover.
func exitOnPanic() {
	if problem := recover(); problem != nil {
		log.Fatal("panic: ", problem)
	}
}
