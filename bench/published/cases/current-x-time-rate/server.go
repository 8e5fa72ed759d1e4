package main

import (
	"log"
	"net/http"
	"strconv"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

const perSecond, burst = 2500, 5000

var limiters sync.Map

func limiterOf(r *http.Request) *rate.Limiter {
	limiter, _ := limiters.LoadOrStore(r.PathValue("user"), rate.NewLimiter(perSecond, burst))
	return limiter.(*rate.Limiter)
}

func main() {
	http.HandleFunc("/consume/{user}/{cost}", func(w http.ResponseWriter, r *http.Request) {
		if !limiterOf(r).AllowN(time.Now(), orExit(strconv.Atoi(r.PathValue("cost")))) {
			w.WriteHeader(http.StatusTooManyRequests)
		}
	})
	serveJSON("/remaining/{user}", func(r *http.Request) (any, error) { return limiterOf(r).Tokens(), nil })
	serveJSON("/wait/{user}", func(r *http.Request) (any, error) { return max(0, 1-limiterOf(r).Tokens()) / perSecond, nil })
	log.Fatal(http.ListenAndServe(":8080", nil))
}
