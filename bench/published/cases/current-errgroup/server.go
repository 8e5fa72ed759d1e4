package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
)

func ask(ctx context.Context, url string, result *any) error {
	response, err := http.DefaultClient.Do(orExit(http.NewRequestWithContext(ctx, "GET", url, nil)))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("HTTP %d", response.StatusCode)
	}
	return json.NewDecoder(response.Body).Decode(result)
}

func main() {
	serveJSON("GET /search/{key}", func(r *http.Request) (any, error) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(2)
		results := make([]any, 4)
		for shard := range results {
			url := fmt.Sprintf("http://shard-%d/%s", shard+1, r.PathValue("key"))
			group.Go(func() error { return ask(ctx, url, &results[shard]) })
		}
		return results, group.Wait()
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
