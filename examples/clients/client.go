// A client program in Go for the `register` workload and a store with an HTTP API. It has no dependencies.
//
//	go build -o client examples/clients/client.go
//	clientProgram(['./client'], { shared: true })
//
// All clients share one process, and each operation runs in a goroutine. Replace `net/http` with your production driver.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

type message struct {
	Type      string            `json:"type"`
	Addresses map[string]string `json:"addresses"`
	ID        int               `json:"id"`
	Client    int               `json:"client"`
	Node      string            `json:"node"`
	Action    string            `json:"action"`
	Key       string            `json:"key"`
	Input     json.RawMessage   `json:"input"`
}

type result struct {
	ID     int             `json:"id"`
	Type   string          `json:"type"`
	Output json.RawMessage `json:"output,omitempty"`
	Error  string          `json:"error,omitempty"`
}

var driver = http.Client{Timeout: 4 * time.Second}

func request(method, url, body, expected string) (int, string, error) {
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	if expected != "" {
		request.Header.Set("If-Match", expected)
	}
	answer, err := driver.Do(request)
	if err != nil {
		return 0, "", err
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(text), err
}

func carry(m message, address string) result {
	url := "http://" + address + "/" + m.Key
	method, body, expected := "GET", "", ""
	switch m.Action {
	case "write":
		method, body = "PUT", string(m.Input)
	case "cas":
		var values [2]json.RawMessage
		if err := json.Unmarshal(m.Input, &values); err != nil {
			log.Fatal(err)
		}
		method, body, expected = "PUT", string(values[1]), string(values[0])
	}
	status, text, err := request(method, url, body, expected)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		// The connection was refused, so the operation did not happen.
		return result{Type: "fail", Error: "refused"}
	case err != nil:
		// The outcome is unknown.
		return result{Type: "info", Error: err.Error()}
	case status == http.StatusPreconditionFailed:
		return result{Type: "fail", Error: "precondition"}
	case m.Action == "read" && status == http.StatusOK:
		return result{Type: "ok", Output: json.RawMessage(text)}
	}
	return result{Type: "ok"}
}

func main() {
	var output sync.Mutex
	addresses := map[int]map[string]string{}
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var m message
		if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
			log.Fatal(err)
		}
		switch m.Type {
		case "open":
			addresses[m.Client] = m.Addresses
		case "close":
			delete(addresses, m.Client)
		case "invoke":
			address := addresses[m.Client][m.Node]
			go func() {
				answer := carry(m, address)
				answer.ID = m.ID
				text, _ := json.Marshal(answer)
				output.Lock()
				defer output.Unlock()
				fmt.Println(string(text))
			}()
		}
	}
}
