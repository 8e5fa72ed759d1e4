// Registers as files: GET /key reads one, and PUT /key writes it durably.
package main

import (
	"io"
	"net/http"
	"os"
	"sync"
)

func check[Result any](result Result, err error) Result {
	if err != nil {
		panic(err)
	}
	return result
}

func flush(path string) {
	file := check(os.Open(path))
	defer file.Close()
	check(0, file.Sync())
}

func main() {
	var mutex sync.Mutex
	panic(http.ListenAndServe(":8080", http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		path := "/data" + request.URL.Path
		value, err := io.ReadAll(request.Body)
		if err != nil {
			return
		}
		mutex.Lock()
		defer mutex.Unlock()
		if request.Method != http.MethodPut {
			http.ServeFile(response, request, path)
			return
		}
		check(0, os.WriteFile("/data/new", value, 0o644))
		flush("/data/new")
		check(0, os.Rename("/data/new", path))
		flush("/data")
	})))
}
