package main

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"

	"github.com/dgraph-io/badger/v4"
)

func openWith(folder, threshold string) *badger.DB {
	size := int64(orExit(strconv.Atoi(threshold)))
	return orExit(badger.Open(badger.DefaultOptions(folder).WithLogger(nil).WithValueThreshold(size)))
}

// A child commits a key, and exits without closing the database. Is the key there afterwards?
func known() {
	key := []byte("key")
	if len(os.Args) > 2 {
		orExit(0, openWith(os.Args[2], os.Args[3]).Update(func(txn *badger.Txn) error { return txn.Set(key, key) }))
		return
	}
	for _, threshold := range []string{"1", "32"} {
		folder := orExit(os.MkdirTemp("", "badger"))
		defer os.RemoveAll(folder)
		orExit(0, exec.Command(os.Args[0], "known", folder, threshold).Run())
		_, err := openWith(folder, threshold).NewTransaction(false).Get(key)
		fmt.Printf("With a ValueThreshold of %s, the key survives: %t. ", threshold, err == nil)
	}
}
