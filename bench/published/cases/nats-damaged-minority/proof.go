// Flips one bit of one record on one of three servers on loopback, and reads the stream with each of two leaders.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

func init() {
	if len(os.Args) == 2 && os.Args[1] == "proof" {
		prove()
		os.Exit(0)
	}
}

func prove() {
	data := orExit(os.MkdirTemp("", "nats-"))
	defer os.RemoveAll(data)
	servers := []*server.Server{startServer(data, 1), startServer(data, 2), startServer(data, 3)}
	connection := orExit(nats.Connect(servers[1].ClientURL()))
	js := orExit(connection.JetStream(nats.MaxWait(time.Second)))
	waitUntil(func() bool {
		_, err := js.AddStream(&nats.StreamConfig{Name: "records", Replicas: 3})
		return err == nil
	})
	for number := range 100 {
		orExit(js.Publish("records", fmt.Appendf(nil, "record-%d.", number+1)))
	}
	time.Sleep(time.Second)

	// A clean stop compacts the Raft log, which would otherwise repair the file.
	servers[0].Shutdown()
	file := data + "/n1/jetstream/$G/streams/records/msgs/1.blk"
	content := orExit(os.ReadFile(file))
	content[bytes.Index(content, []byte("record-50."))] ^= 1
	orExit(0, os.WriteFile(file, content, 0o600))
	servers[0] = startServer(data, 1)

	for _, leader := range []*server.Server{servers[1], servers[0]} {
		waitUntil(func() bool {
			if leader.JetStreamIsStreamLeader(server.DEFAULT_GLOBAL_ACCOUNT, "records") {
				return true
			}
			placement := fmt.Appendf(nil, `{"placement": {"preferred": %q}}`, leader.Name())
			connection.Request("$JS.API.STREAM.LEADER.STEPDOWN.records", placement, time.Second)
			return false
		})
		missing := 0
		for offset := range uint64(100) {
			if _, err := js.GetMsg("records", offset+1); errors.Is(err, nats.ErrMsgNotFound) {
				missing++
			}
		}
		fmt.Printf("With the leader %s, %d of 100 records are missing. ", leader.Name(), missing)
	}
	for _, one := range servers {
		one.Shutdown()
	}
}

func startServer(data string, number int) *server.Server {
	name := fmt.Sprint("n", number)
	one := orExit(server.NewServer(&server.Options{
		ServerName: name,
		Host:       "127.0.0.1",
		Port:       server.RANDOM_PORT,
		JetStream:  true,
		StoreDir:   data + "/" + name,
		Cluster:    server.ClusterOpts{Name: "test", Host: "127.0.0.1", Port: 26220 + number},
		Routes:     server.RoutesFromStr("nats://127.0.0.1:26221,nats://127.0.0.1:26222,nats://127.0.0.1:26223"),
	}))
	one.Start()
	one.ReadyForConnections(time.Minute)
	return one
}

func waitUntil(isDone func() bool) {
	for attempt := 0; !isDone(); attempt++ {
		if attempt == 40 {
			panic("the cluster did not get there")
		}
		time.Sleep(time.Second)
	}
}
