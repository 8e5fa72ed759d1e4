package main

import (
	"bytes"

	"github.com/cockroachdb/pebble"
)

func main() {
	db := orExit(pebble.Open(dataFolder, &pebble.Options{}))
	serveStore(storeOperations{
		"read": eachKey(pebble.ErrNotFound, func(key []byte) ([]byte, error) {
			value, closer, err := db.Get(key)
			if err != nil {
				return nil, err
			}
			defer closer.Close()
			return bytes.Clone(value), nil
		}),
		"write":  eachRow(func(key, value []byte) error { return db.Set(key, value, pebble.Sync) }),
		"delete": eachRow(func(key, _ []byte) error { return db.Delete(key, pebble.Sync) }),
		"close":  plain(db.Close),
	})
}
