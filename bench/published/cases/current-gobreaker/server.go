package main

import (
	"context"
	"errors"
	"log"
	"net/http"
	"time"

	"github.com/sony/gobreaker/v2"
)

var errClient = errors.New("client error")

var client = http.Client{Timeout: time.Second}

func charge(ctx context.Context, key string) error {
	response, err := client.Do(orExit(http.NewRequestWithContext(ctx, "POST", "http://dep/charges/"+key, nil)))
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode >= 500 {
		return errors.New(response.Status)
	}
	if response.StatusCode >= 400 {
		return errClient
	}
	return nil
}

func main() {
	breaker := gobreaker.NewCircuitBreaker[any](gobreaker.Settings{
		MaxRequests: 2,
		Timeout:     2 * time.Second,
		IsExcluded:  func(err error) bool { return errors.Is(err, errClient) || errors.Is(err, context.Canceled) },
	})

	serveJSON("GET /call/{key}", func(r *http.Request) (any, error) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		if after, err := time.ParseDuration(r.FormValue("cancelAfter")); err == nil {
			time.AfterFunc(after, cancel)
		}
		return breaker.Execute(func() (any, error) { return "done", charge(ctx, r.PathValue("key")) })
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
