// Keeps registers as files, and speaks the protocol of the programs that `new --client` writes. Only n1 ever leads.
// BUG=assertion breaks an assertion in each start that finds data, and BUG=http speaks another protocol.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"sync"
)

var lock sync.Mutex

// assert writes what the SDKs of Antithesis would.
func assert(kind, message string, hit, condition bool) {
	file, err := os.OpenFile(os.Getenv("ANTITHESIS_OUTPUT_DIR")+"/sdk.jsonl", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	fmt.Fprintf(file, `{"antithesis_assert":{"id":%q,"message":%[1]q,"assert_type":%q,"hit":%t,"must_hit":true,"condition":%t,`+
		`"location":{"file":"server.go","begin_line":7},"details":{"files":1}}}`+"\n", message, kind, hit, condition)
}

func flush(path string) {
	if file, err := os.Open(path); err == nil {
		file.Sync()
		file.Close()
	}
}

func answer(words []string) string {
	lock.Lock()
	defer lock.Unlock()
	switch {
	case os.Getenv("BUG") == "http":
		return "HTTP/1.1 404 Not Found"
	case os.Args[1] != "n1" && words[0] == "STATUS":
		return "OK follower"
	case os.Args[1] != "n1":
		return "NOT_LEADER"
	case words[0] == "GET":
		if value, err := os.ReadFile("/data/" + words[1]); err == nil {
			return "OK " + string(value)
		}
		return "OK null"
	case words[0] == "PUT":
		os.WriteFile("/data/new", []byte(words[2]), 0o644)
		flush("/data/new")
		os.Rename("/data/new", "/data/"+words[1])
		flush("/data")
		return "OK"
	}
	return "OK leader"
}

func main() {
	files, _ := os.ReadDir("/data")
	assert("reachability", "the disk is full", false, false)
	assert("always", "a start finds no files", true, len(files) == 0 || os.Getenv("BUG") != "assertion")
	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	for {
		socket, _ := listener.Accept()
		go func() {
			defer socket.Close()
			for lines := bufio.NewScanner(socket); lines.Scan(); {
				fmt.Fprintln(socket, answer(strings.Fields(lines.Text())))
			}
		}()
	}
}
