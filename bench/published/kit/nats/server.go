// A NATS server with one stream of three replicas, served over HTTP. The arguments are this node and all nodes.
// NATS_CONFIG may name a file with more settings. Direct gets are off, so only the leader of the stream answers a read.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

type record struct {
	Offset uint64 `json:"offset"`
	Value  string `json:"value"`
}

const pageSize = 100

// Only once, so that a stream that was lost is not replaced by an empty one.
func createStream(js nats.JetStreamContext) {
	if _, err := os.Stat("/data/created"); err == nil {
		return
	}
	for ; ; time.Sleep(200 * time.Millisecond) {
		if _, err := js.AddStream(&nats.StreamConfig{Name: "records", Replicas: 3}); err == nil {
			orExit(0, orExit(os.Create("/data/created")).Sync())
			orExit(0, orExit(os.Open("/data")).Sync())
			return
		}
	}
}

// Asks for the first message from this offset on, so that the server passes over a gap, as it does for a consumer.
func nextMessage(connection *nats.Conn, offset uint64) (*nats.RawStreamMsg, error) {
	request := orExit(json.Marshal(map[string]any{"seq": offset, "next_by_subj": "records"}))
	reply, err := connection.Request("$JS.API.STREAM.MSG.GET.records", request, time.Second)
	if err != nil {
		return nil, err
	}
	var next server.JSApiMsgGetResponse
	orExit(0, json.Unmarshal(reply.Data, &next))
	if next.Message == nil {
		return nil, nats.ErrMsgNotFound
	}
	return &nats.RawStreamMsg{Sequence: next.Message.Sequence, Data: next.Message.Data}, nil
}

func main() {
	options := &server.Options{ServerName: os.Args[1], JetStream: true, StoreDir: "/data/nats", Cluster: server.ClusterOpts{Name: "test", Port: 6222}}
	for _, node := range os.Args[2:] {
		options.Routes = append(options.Routes, server.RoutesFromStr("nats://"+node+":6222")...)
	}
	if file := os.Getenv("NATS_CONFIG"); file != "" {
		orExit(0, options.ProcessConfigFile(file))
	}
	broker := orExit(server.NewServer(options))
	broker.ConfigureLogger()
	go broker.Start()
	broker.ReadyForConnections(time.Minute)
	connection := orExit(nats.Connect(nats.DefaultURL))
	js := orExit(connection.JetStream(nats.MaxWait(time.Second)))
	if os.Args[1] == os.Args[2] {
		createStream(js)
	}
	serveJSON("POST /records", func(r *http.Request) (any, error) {
		var sent record
		json.NewDecoder(r.Body).Decode(&sent)
		// JetStream removes duplicates only by this ID. Without it, one publish was stored twice after partitions.
		ack, err := js.Publish("records", []byte(sent.Value), nats.MsgId(sent.Value))
		if err != nil {
			return nil, err
		}
		return ack.Sequence, nil
	})
	serveJSON("GET /records/{from}", func(r *http.Request) (any, error) {
		from, _ := strconv.ParseUint(r.PathValue("from"), 10, 64)
		info, err := js.StreamInfo("records")
		if err != nil {
			return nil, err
		}
		page := []record{}
		for offset := max(from, info.State.FirstSeq, 1); len(page) < pageSize; offset++ {
			message, err := js.GetMsg("records", offset)
			if errors.Is(err, nats.ErrMsgNotFound) && offset < info.State.LastSeq {
				message, err = nextMessage(connection, offset)
			}
			if errors.Is(err, nats.ErrMsgNotFound) {
				break
			}
			if err != nil {
				return nil, err
			}
			offset = message.Sequence
			page = append(page, record{offset, string(message.Data)})
		}
		return page, nil
	})
	serveJSON("POST /trim/{before}", func(r *http.Request) (any, error) {
		before, err := strconv.ParseUint(r.PathValue("before"), 10, 64)
		if err != nil || before <= 1 { // a purge with the sequence 0 would remove everything
			return nil, err
		}
		request := orExit(json.Marshal(server.JSApiStreamPurgeRequest{Sequence: before}))
		reply, err := connection.Request("$JS.API.STREAM.PURGE.records", request, time.Second)
		if err != nil {
			return nil, err
		}
		var purged server.JSApiStreamPurgeResponse
		orExit(0, json.Unmarshal(reply.Data, &purged))
		return nil, purged.ToError()
	})
	serveJSON("POST /api/{subject}", func(r *http.Request) (any, error) {
		request, _ := io.ReadAll(r.Body)
		reply, err := connection.Request("$JS.API."+r.PathValue("subject"), request, time.Second)
		if err != nil {
			return nil, err
		}
		var answer server.ApiResponse
		orExit(0, json.Unmarshal(reply.Data, &answer))
		return nil, answer.ToError()
	})
	serveJSON("GET /status", func(*http.Request) (any, error) {
		return map[string]bool{"leads": broker.JetStreamIsStreamLeader(server.DEFAULT_GLOBAL_ACCOUNT, "records")}, nil
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
