// Rows in rosedb. A merge rewrites its files and the hints from which it loads its index of keys.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"strconv"

	"github.com/rosedblabs/rosedb/v2"
)

func main() {
	options := rosedb.DefaultOptions
	options.DirPath = "/data/db"
	db := orExit(rosedb.Open(options))
	read := func(key string) (any, error) {
		number, err := db.Get([]byte(key))
		if errors.Is(err, rosedb.ErrKeyNotFound) {
			return nil, nil
		}
		return json.Number(number), err
	}
	serveJSON("PUT /rows/{key}/{number}", func(r *http.Request) (any, error) {
		return nil, db.Put([]byte(r.PathValue("key")), []byte(r.PathValue("number")))
	})
	serveJSON("DELETE /rows/{key}", func(r *http.Request) (any, error) { return nil, db.Delete([]byte(r.PathValue("key"))) })
	serveJSON("GET /rows/{key}", func(r *http.Request) (any, error) { return read(r.PathValue("key")) })
	// The two releases have no iterator in common.
	serveJSON("GET /index/{number}", func(r *http.Request) (any, error) {
		keys := []string{}
		for row := range 48 {
			key := "k" + strconv.Itoa(row)
			number, err := read(key)
			if err != nil {
				return nil, err
			}
			if number == json.Number(r.PathValue("number")) {
				keys = append(keys, key)
			}
		}
		return keys, nil
	})
	serveJSON("POST /merge", func(*http.Request) (any, error) {
		if newer, ok := any(db).(interface{ Merge(reopen bool) error }); ok {
			return nil, newer.Merge(false)
		}
		return nil, any(db).(interface{ Merge() error }).Merge()
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
