package main

import (
	"errors"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/failsafe-go/failsafe-go/failsafehttp"
)

var policy = failsafehttp.RetryPolicyBuilder().WithMaxRetries(2).WithBackoff(300*time.Millisecond, time.Second).Build()
var client = http.Client{Transport: failsafehttp.NewRoundTripper(nil, policy)}

func order(url string, key string) error {
	response, err := client.Post(url, "text/plain", strings.NewReader(key))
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
		return "done", order("http://dep/orders/"+r.PathValue("key"), r.PathValue("key"))
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
