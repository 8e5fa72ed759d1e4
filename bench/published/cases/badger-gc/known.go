package main

import (
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/dgraph-io/badger"
)

// Starts one writer after another on the same folder, until one cannot open it.
func showKnown() {
	folder, _ := os.MkdirTemp("", "known")
	defer os.RemoveAll(folder)
	for start := 1; start <= 4; start++ {
		if output, err := exec.Command(os.Args[0], "write", folder).CombinedOutput(); err != nil {
			lines := strings.Split(strings.TrimSpace(string(output)), "\n")
			fmt.Printf("BUG: start %d failed: %s\n", start, lines[len(lines)-1])
			return
		}
	}
	fmt.Println("OK: it always opened")
}

// Closing stores statistics in the value log. The collections after it move them, and the process exits without closing again.
func writeAndExit(folder string) {
	overwrite(open(folder)).Close()
	overwrite(open(folder))
}

func overwrite(db *badger.DB) *badger.DB {
	for step := 1; step <= 600; step++ {
		db.Update(func(tx *badger.Txn) error { return save(tx, fmt.Sprint("a", rand.Intn(40)), step) })
		for step%20 == 0 && db.RunValueLogGC(0.5) == nil {
		}
		time.Sleep(3 * time.Millisecond) // lets compactions keep up
	}
	return db
}
