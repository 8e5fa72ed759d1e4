// Added to each library: the switch for the mistakes, and their markers.
package raft

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"time"
)

// Planted has the cases that MUTANT names. Several may be joined with "+".
var Planted = map[string]bool{}

var printsMarkers = os.Getenv("MARKERS") == "1"
var marked sync.Map

func init() {
	for _, name := range strings.Split(os.Getenv("MUTANT"), "+") {
		Planted[name] = true
	}
}

// Mark prints each kind of marker at most once a second, if MARKERS is 1.
func Mark(kind string, facts ...any) {
	if !printsMarkers {
		return
	}
	if last, ok := marked.Load(facts[0]); ok && time.Since(last.(time.Time)) < time.Second {
		return
	}
	marked.Store(facts[0], time.Now())
	fmt.Fprintln(os.Stderr, append([]any{"PLANTED", kind, time.Now().UTC().Format("15:04:05.000")}, facts...)...)
}
