// The exchange with pitchpole, which you need not change: requests come from standard input, and
// responses go to standard output. Write logs to standard error.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"sync"
	"time"
)

// request is one operation or hook.
type request struct {
	Action string
	Key    string
	Input  json.RawMessage
	// Text is what some contracts want stored in place of Input.
	Text string
	// Node is the node to ask, and Addresses has the "name:port" of every node.
	Node      string
	Addresses map[string]string

	ID        int
	Type      string
	Client    int
	TimeoutMs int
}

// emit hands over the events that a watch has received.
func (r request) emit(events any) { respond(response{ID: r.ID, Type: "events", Output: events}) }

// failure is an error that is not simply unknown.
type failure struct {
	error
	outcome, kind string
}

// definite marks a request that has had no effect, and never will. Any other error means that it may have.
func definite(err error) error { return failure{err, "fail", ""} }

// unexpected marks an answer that suggests a mistake in this program, such as HTTP 404.
func unexpected(err error) error { return failure{err, "info", "bad-request"} }

type response struct {
	ID     int    `json:"id"`
	Type   string `json:"type"`
	Output any    `json:"output,omitempty"`
	Error  string `json:"error,omitempty"`
	Kind   string `json:"kind,omitempty"`
}

var stdout sync.Mutex

func respond(r response) {
	stdout.Lock()
	defer stdout.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(r); err != nil {
		log.Fatal(err)
	}
}

// client has one connection to one node, and performs one request at a time.
type client struct {
	addresses  map[string]string
	requests   chan request
	cancel     context.CancelFunc
	connection *connection
}

func (c *client) serve(ctx context.Context) {
	for r := range c.requests {
		r.Addresses = c.addresses
		output, err := c.call(ctx, r)
		if err == nil {
			respond(response{ID: r.ID, Type: "ok", Output: output})
			continue
		}
		known := failure{outcome: "info"}
		errors.As(err, &known)
		respond(response{ID: r.ID, Type: known.outcome, Error: err.Error(), Kind: known.kind})
	}
	if c.connection != nil {
		c.connection.close()
	}
}

func (c *client) call(ctx context.Context, r request) (any, error) {
	// A watch has no timeout. It ends when its client is closed.
	if r.TimeoutMs > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(r.TimeoutMs)*time.Millisecond)
		defer cancel()
	}
	if c.connection == nil {
		opened, err := connect(ctx, r.Addresses[r.Node])
		if err != nil {
			return nil, failure{err, "fail", "unreachable"}
		}
		c.connection = opened
	}
	return c.connection.perform(ctx, r)
}

func main() {
	clients := map[int]*client{}
	for input := json.NewDecoder(os.Stdin); ; {
		var r request
		if err := input.Decode(&r); err == io.EOF {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		switch r.Type {
		case "open":
			ctx, cancel := context.WithCancel(context.Background())
			clients[r.Client] = &client{addresses: r.Addresses, requests: make(chan request, 1), cancel: cancel}
			go clients[r.Client].serve(ctx)
		case "invoke":
			clients[r.Client].requests <- r
		case "close":
			clients[r.Client].cancel()
			close(clients[r.Client].requests)
			delete(clients, r.Client)
		}
	}
}
