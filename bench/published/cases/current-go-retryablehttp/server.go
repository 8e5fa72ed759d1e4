package main

import (
	"context"
	"errors"
	"log"
	"net/http"
	"time"

	"github.com/hashicorp/go-retryablehttp"
)

func main() {
	client := retryablehttp.NewClient()
	client.RetryMax = 3
	client.RetryWaitMin = 300 * time.Millisecond
	client.RetryWaitMax = time.Second
	client.HTTPClient.Timeout = time.Second
	client.Logger = nil

	serveJSON("GET /call/{key}", func(r *http.Request) (any, error) {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		if after, err := time.ParseDuration(r.FormValue("cancelAfter")); err == nil {
			time.AfterFunc(after, cancel)
		}
		body := []byte(r.PathValue("key"))
		response, err := client.Do(orExit(retryablehttp.NewRequestWithContext(ctx, "POST", "http://dep/orders", body)))
		if err != nil {
			return nil, err
		}
		response.Body.Close()
		if response.StatusCode >= 400 {
			return nil, errors.New(response.Status)
		}
		return "done", nil
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
