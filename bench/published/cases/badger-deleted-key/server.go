// Rows in Badger. Its tables and files are small, so that a short test fills them.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"github.com/dgraph-io/badger/v4"
)

// Numbers are padded to this size, so that they go into the value log. For a much lower threshold, see known.go.
const valueSize = 32

func main() {
	if len(os.Args) > 1 {
		known()
		return
	}
	options := badger.DefaultOptions("/data/db").WithMemTableSize(16 << 10).WithValueThreshold(valueSize).
		WithValueLogFileSize(1 << 20).WithValueLogMaxEntries(200)
	db := orExit(badger.Open(options))
	serveJSON("PUT /rows/{key}/{number}", func(r *http.Request) (any, error) {
		value := fmt.Appendf(nil, "%*s", valueSize, r.PathValue("number"))
		return nil, db.Update(func(txn *badger.Txn) error { return txn.Set(keyOf(r), value) })
	})
	serveJSON("DELETE /rows/{key}", func(r *http.Request) (any, error) {
		return nil, db.Update(func(txn *badger.Txn) error { return txn.Delete(keyOf(r)) })
	})
	serveJSON("GET /rows/{key}", func(r *http.Request) (any, error) {
		txn := db.NewTransaction(false)
		defer txn.Discard()
		rows := txn.NewIterator(badger.IteratorOptions{})
		defer rows.Close()
		if rows.Seek(keyOf(r)); !rows.Valid() || string(rows.Item().Key()) != r.PathValue("key") {
			return nil, nil
		}
		number, err := rows.Item().ValueCopy(nil)
		return json.Number(bytes.TrimSpace(number)), err
	})
	serveJSON("GET /index/{number}", func(r *http.Request) (any, error) {
		txn := db.NewTransaction(false)
		defer txn.Discard()
		rows := txn.NewIterator(badger.IteratorOptions{})
		defer rows.Close()
		keys := []string{}
		for rows.Rewind(); rows.Valid(); rows.Next() {
			number, err := rows.Item().ValueCopy(nil)
			if err != nil {
				return nil, err
			}
			if string(bytes.TrimSpace(number)) == r.PathValue("number") {
				keys = append(keys, string(rows.Item().Key()))
			}
		}
		return keys, nil
	})
	serveJSON("POST /collect", func(*http.Request) (any, error) {
		if err := db.RunValueLogGC(0.5); !errors.Is(err, badger.ErrNoRewrite) {
			return nil, err
		}
		return nil, nil
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func keyOf(r *http.Request) []byte { return []byte(r.PathValue("key")) }
