package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"time"

	"github.com/maypok86/otter/v2"
)

var (
	store = cmp.Or(os.Getenv("DEPENDENCY"), "http://dep")
	cache = otter.Must(&otter.Options[string, string]{MaximumSize: 1000, ExpiryCalculator: otter.ExpiryCreating[string, string](2 * time.Second)})
)

func ask(method, path string, body io.Reader) (string, error) {
	request, _ := http.NewRequest(method, store+path, body)
	request.Header.Set("content-type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode == 404 {
		return "null", nil
	} else if response.StatusCode >= 400 {
		return "", errors.New(response.Status)
	}
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

func main() {
	if len(os.Args) > 1 {
		proof()
		return
	}
	load := otter.LoaderFunc[string, string](func(_ context.Context, path string) (string, error) { return ask("GET", path, nil) })
	http.HandleFunc("/items/", func(w http.ResponseWriter, r *http.Request) {
		value, err := "{}", error(nil)
		if r.Method == "PUT" {
			_, err = ask("PUT", r.URL.Path, r.Body)
			cache.Invalidate(r.URL.Path)
		} else {
			value, err = cache.Get(context.Background(), r.URL.Path, load)
		}
		w.Header().Set("content-type", "application/json")
		if err != nil {
			w.WriteHeader(502)
		}
		io.WriteString(w, value)
	})
	panic(http.ListenAndServe(":8080", nil))
}
