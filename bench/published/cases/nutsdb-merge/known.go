package main

import (
	"fmt"
	"os"
	"syscall"

	"github.com/nutsdb/nutsdb"
)

// Cuts a write short, as a full disk does, and opens the database again.
func showKnown() {
	folder := orExit(os.MkdirTemp("", "known"))
	defer os.RemoveAll(folder)
	db := orExit(open(folder))
	var usual syscall.Rlimit
	syscall.Getrlimit(syscall.RLIMIT_FSIZE, &usual)
	syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 4096, Max: usual.Max})
	for db.Update(func(tx *nutsdb.Tx) error { return add(tx, "a1", 100) }) == nil {
	}
	syscall.Setrlimit(syscall.RLIMIT_FSIZE, &usual)
	db.Close()
	_, err := open(folder)
	fmt.Println("error of the next start:", err)
}
