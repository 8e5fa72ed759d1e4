package main

import (
	"time"

	diskqueue "github.com/nsqio/go-diskqueue"
)

func main() {
	queue := diskqueue.New("queue", dataFolder, 65536, 1, 60000, 1, time.Second, func(diskqueue.LogLevel, string, ...any) {})
	serveStore(storeOperations{
		"append": func(call storeCall) (any, error) { return nil, queue.Put([]byte(call.Value)) },
		"take": func(storeCall) (any, error) {
			select {
			case value := <-queue.ReadChan():
				return string(value), nil
			case <-time.After(30 * time.Millisecond):
				return nil, nil
			}
		},
		"close": plain(queue.Close),
	})
}
