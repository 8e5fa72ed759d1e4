package main

import (
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/failsafe-go/failsafe-go"
	"github.com/failsafe-go/failsafe-go/retrypolicy"
)

var policy = retrypolicy.Builder[any]().WithMaxRetries(3).WithBackoff(300*time.Millisecond, time.Second).Build()
var client = http.Client{Timeout: time.Second}

func order(key string) error {
	response, err := client.Post("http://dep/orders/"+key, "text/plain", nil)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode >= 400 {
		return errors.New(response.Status)
	}
	return nil
}

func main() {
	if len(os.Args) > 1 {
		proof()
		return
	}
	serveJSON("GET /call/{key}", func(r *http.Request) (any, error) {
		return "done", failsafe.Run(func() error { return order(r.PathValue("key")) }, policy)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
