// A small server on Raft, with a table, lists, a log and watches. It is correct, unless BREAKS names a promise, an operation or a hook.
// It then breaks that `always`, after its first `restart`, or after an `upgrade`, as WHEN says.
package main

import (
	"os"
	"sync"
)

var (
	flaw        = os.Getenv("BREAKS")
	when        = os.Getenv("WHEN")
	isUpgraded  = os.Getenv("RELEASE") == "2"
	isRestarted bool
	// The broken operation or hook answers HTTP 500, instead of doing something wrong.
	neverWorks = os.Getenv("NEVER_WORKS") != ""
)

func breaks(name string) bool {
	return name == flaw && (when == "always" || when == "restart" && isRestarted || when == "upgrade" && isUpgraded)
}

var (
	callsLock sync.Mutex
	calls     int
)

// Spares the first calls, so that the flaw is not taken for a mistake in the config.
func breaksSometimes(name string) bool {
	if !breaks(name) {
		return false
	}
	callsLock.Lock()
	defer callsLock.Unlock()
	calls++
	return calls%5 == 0
}
