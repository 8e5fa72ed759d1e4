package main

import badger "github.com/dgraph-io/badger/v4"

func main() {
	options := badger.DefaultOptions(dataFolder).WithSyncWrites(true).WithLoggingLevel(badger.ERROR).WithMetricsEnabled(false)
	db := orExit(badger.Open(options.WithMemTableSize(1 << 20).WithValueThreshold(4096).WithValueLogFileSize(1 << 20)))
	serveStore(storeOperations{
		"read": eachKey(badger.ErrKeyNotFound, func(key []byte) ([]byte, error) {
			txn := db.NewTransaction(false)
			defer txn.Discard()
			item, err := txn.Get(key)
			if err != nil {
				return nil, err
			}
			return item.ValueCopy(nil)
		}),
		"write": eachRow(func(key, value []byte) error {
			return db.Update(func(txn *badger.Txn) error { return txn.Set(key, value) })
		}),
		"delete": eachRow(func(key, _ []byte) error {
			return db.Update(func(txn *badger.Txn) error { return txn.Delete(key) })
		}),
		"close": plain(db.Close),
	})
}
