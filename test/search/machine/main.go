// A store of registers under a manager. n1 has the data, and the other nodes forward to it. FLAW turns a mistake on.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path"
	"sync"
	"time"
)

var flaw = os.Getenv("FLAW")

func manage() {
	go http.ListenAndServe(":8081", nil)
	for {
		store := exec.Command("/app/store")
		store.Stderr = os.Stderr
		log.Println("the store has ended:", store.Run())
		if flaw == "no-restart" {
			select {}
		}
	}
}

func keepData() {
	name := "/data/log"
	if flaw == "beside-volume" {
		name = "/log"
	}
	file, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	var lock sync.Mutex
	values := map[string]string{}
	for lines := bufio.NewScanner(file); lines.Scan(); {
		var record [2]string
		if json.Unmarshal(lines.Bytes(), &record) == nil {
			values[record[0]] = record[1]
		}
	}
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		lock.Lock()
		defer lock.Unlock()
		if value, ok := values[r.PathValue("key")]; ok {
			io.WriteString(w, value)
		} else {
			io.WriteString(w, "null")
		}
	})
	http.HandleFunc("PUT /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		lock.Lock()
		defer lock.Unlock()
		record, _ := json.Marshal([2]string{r.PathValue("key"), string(value)})
		// A full disk may have cut the last record short. It refuses only a write that needs another block.
		if _, err := fmt.Fprintf(file, "\n%-2000s", record); err != nil {
			log.Println(err)
			if flaw != "ignores-errors" {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
		}
		values[r.PathValue("key")] = string(value)
	})
}

func forward() {
	var lock sync.Mutex
	kept := ""
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		addresses, err := net.DefaultResolver.LookupHost(context.Background(), "n1")
		if err != nil {
			log.Println("no address of n1")
			return nil, err
		}
		lock.Lock()
		if kept != addresses[0] && (kept == "" || flaw != "keeps-address") {
			kept = addresses[0]
			log.Println("n1 is at", kept)
		}
		address := kept
		lock.Unlock()
		return new(net.Dialer).DialContext(ctx, network, address+":8080")
	}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "n1"})
	proxy.Transport = &http.Transport{DialContext: dial, DisableKeepAlives: true}
	http.Handle("/kv/", proxy)
}

func main() {
	if path.Base(os.Args[0]) == "manager" {
		manage()
	}
	// On containers, a fault of the names reaches a node only just after its start.
	time.Sleep(500 * time.Millisecond)
	name, _ := os.Hostname()
	for _, err := net.LookupHost(name); err != nil; _, err = net.LookupHost(name) {
		log.Println("no address of my own")
		if flaw == "resolves-once" {
			time.Sleep(time.Hour)
		}
		time.Sleep(200 * time.Millisecond)
	}
	if name == "n1" {
		keepData()
	} else {
		forward()
	}
	log.Fatal(http.ListenAndServe(":8080", nil))
}
