package main

import (
	"errors"
	"log"
	"net/http"
	"sync"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
)

func perform(mutex *redsync.Mutex, action string) (bool, error) {
	switch action {
	case "acquire":
		err := mutex.Lock()
		return err == nil, err
	case "renew":
		return mutex.Extend()
	case "held":
		return mutex.Valid()
	}
	return mutex.Unlock()
}

func main() {
	locks := redsync.New(goredis.NewPool(redis.NewClient(&redis.Options{Addr: "redis:6379"})))
	var mutexes sync.Map
	serveJSON("POST /{key}/{action}/{owner}", func(r *http.Request) (any, error) {
		key := r.PathValue("key")
		fresh := locks.NewMutex(key, redsync.WithExpiry(2*time.Second), redsync.WithTries(5))
		mutex, _ := mutexes.LoadOrStore(key+" "+r.PathValue("owner"), fresh)
		isDone, err := perform(mutex.(*redsync.Mutex), r.PathValue("action"))
		// The other errors say that the lock is taken or has expired.
		var noAnswer *redsync.RedisError
		if errors.As(err, &noAnswer) && !errors.Is(err, redsync.ErrLockAlreadyExpired) {
			return nil, err
		}
		return isDone, nil
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
