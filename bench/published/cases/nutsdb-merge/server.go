// Accounts in nutsdb, with segments that are small enough to fill in a test.
package main

import (
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"

	"github.com/nutsdb/nutsdb"
)

const bucket = "accounts"

func balanceOf(tx *nutsdb.Tx, account string) (int, error) {
	entry, err := tx.Get(bucket, []byte(account))
	if err == nil {
		return strconv.Atoi(string(entry.Value))
	}
	if strings.Contains(err.Error(), "not found") {
		return 0, nil
	}
	return 0, err
}

func add(tx *nutsdb.Tx, account string, amount int) error {
	balance, err := balanceOf(tx, account)
	if err != nil {
		return err
	}
	return tx.Put(bucket, []byte(account), []byte(strconv.Itoa(balance+amount)), nutsdb.Persistent)
}

func open(folder string) (*nutsdb.DB, error) {
	return nutsdb.Open(nutsdb.DefaultOptions, nutsdb.WithDir(folder), nutsdb.WithSegmentSize(16<<10))
}

func main() {
	if len(os.Args) > 1 {
		showKnown()
		return
	}
	db := orExit(open("/data/db"))
	serveJSON("POST /transfers", func(r *http.Request) (any, error) {
		var transfer struct {
			From, To string
			Amount   int
		}
		json.NewDecoder(r.Body).Decode(&transfer)
		return nil, db.Update(func(tx *nutsdb.Tx) error {
			return errors.Join(add(tx, transfer.From, -transfer.Amount), add(tx, transfer.To, transfer.Amount))
		})
	})
	serveJSON("GET /balances", func(*http.Request) (any, error) {
		balances := map[string]int{}
		return balances, db.View(func(tx *nutsdb.Tx) (err error) {
			for number := 0; number < 40 && err == nil; number++ {
				account := "a" + strconv.Itoa(number)
				balances[account], err = balanceOf(tx, account)
			}
			return err
		})
	})
	serveJSON("POST /merge", func(*http.Request) (any, error) {
		// With a single file there is nothing to merge.
		if err := db.Merge(); err != nil && !strings.Contains(err.Error(), "at least 2") {
			return nil, err
		}
		return nil, nil
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
