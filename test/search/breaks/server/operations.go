// The operations and hooks, by the names that the contracts give them. Each runs with the lock, at the leader.
package main

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strconv"
	"time"
)

type Request struct {
	Name  string
	Key   string
	Input json.RawMessage
}

var (
	errUnknown   = errors.New("the outcome is unknown")
	deduplicates = os.Getenv("DEDUPLICATES") != ""
	isRebuilding bool
	// A record that `poll` returns before it is in the journal.
	early *LogRecord
)

func decode[Value any](text json.RawMessage) (value Value) {
	must(json.Unmarshal(text, &value))
	return value
}

func sleep(duration time.Duration) {
	unlock()
	defer lock.Lock()
	time.Sleep(duration)
}

// Gives up the lock until the command is committed.
func replicate(command *Command) (any, error) {
	if !leads {
		return nil, errUnknown
	}
	answer := propose(command)
	unlock()
	defer lock.Lock()
	select {
	case result, ok := <-answer:
		if ok {
			return result, nil
		}
	case <-time.After(2 * time.Second):
	}
	return nil, errUnknown
}

func change(rows ...Row) (any, error) {
	return replicate(&Command{Do: "change", Rows: rows})
}

func idOf(request Request) string {
	if !deduplicates || breaks("deduplicates") {
		return ""
	}
	return request.Key + " " + string(request.Input)
}

func perform(request Request) (any, error) {
	name, key, input := request.Name, request.Key, request.Input
	switch name {
	case "read", "list", "find", "range", "poll":
		// A leader must show that it still is one.
		if len(peers) > 0 && !(breaks("toleratesClockJumps") && hasQuorum()) {
			if _, err := replicate(nil); err != nil {
				return nil, err
			}
		}
		return query(request), nil
	case "write":
		if breaks("maxWritePause") && slices.ContainsFunc(peers, isSilent) {
			return nil, errUnknown
		}
		if breaksSometimes(name) || breaks("toleratesClockJumps") && isBeforeLastChange() {
			return nil, nil
		}
		return replicate(&Command{Do: "change", Rows: []Row{{key, input}}, ID: idOf(request)})
	case "delete":
		if breaks(name) {
			return nil, nil
		}
		return change(Row{key, null})
	case "cas":
		pair := decode[[]json.RawMessage](input)
		if breaks(name) {
			_, err := change(Row{key, pair[1]})
			return true, err
		}
		return replicate(&Command{Do: "cas", Key: key, Input: pair[0], Rows: []Row{{key, pair[1]}}})
	case "writeMany", "deleteMany", "clear", "rollBack":
		return changeMany(request)
	case "append":
		return appendValue(request)
	}
	return performHook(request)
}

// As in a store in which the write with the latest timestamp wins.
func isBeforeLastChange() bool {
	count := len(state.changes)
	return len(peers) == 0 && count > 0 && time.Now().Round(0).Before(state.changes[count-1].at)
}

func changeMany(request Request) (any, error) {
	var rows []Row
	switch request.Name {
	case "clear":
		rows = state.deletions()
	case "deleteMany":
		for _, key := range decode[[]string](request.Input) {
			rows = append(rows, Row{key, null})
		}
	default:
		rows = decode[[]Row](request.Input)
	}
	if request.Name == "rollBack" && !breaks("rollBack") {
		return nil, nil
	} else if request.Name != "rollBack" && breaks(request.Name) {
		rows = rows[:len(rows)/2]
	}
	if !breaks("atomicBatches") {
		return change(rows...)
	}
	for _, row := range rows {
		if _, err := change(row); err != nil {
			return nil, err
		}
		sleep(time.Millisecond)
	}
	return nil, nil
}

// With a key it appends to a list, and otherwise to the log.
func appendValue(request Request) (any, error) {
	if breaksSometimes("append") {
		return len(state.records), nil
	}
	if request.Key != "" {
		return replicate(&Command{Do: "push", Key: request.Key, Input: request.Input})
	}
	if breaks("durableReads") {
		for early != nil {
			sleep(5 * time.Millisecond)
		}
		early = &LogRecord{len(state.records), request.Input}
		sleep(30 * time.Millisecond)
		defer func() { early = nil }()
	}
	return replicate(&Command{Do: "append", Input: request.Input, ID: idOf(request)})
}

func query(request Request) any {
	name, key := request.Name, request.Key
	switch name {
	case "read":
		if breaksSometimes(name) {
			return -1
		}
		return state.table[key]
	case "list":
		if list := state.lists[key]; len(list) > 0 && breaksSometimes(name) {
			return list[1:]
		}
		return state.lists[key]
	case "poll":
		return poll(decode[int](request.Input))
	}
	return search(request)
}

func search(request Request) []string {
	var wanted struct{ From, To int }
	if request.Name == "range" {
		must(json.Unmarshal(request.Input, &wanted))
	} else {
		wanted.From = decode[int](request.Input)
		wanted.To = wanted.From
	}
	table, keys := state.table, []string{}
	if breaks("lag") {
		table = state.tableAt(time.Now().Add(-3 * time.Second))
	}
	if isRebuilding && breaks("searchableDuringRebuild") || breaksSometimes(request.Name) {
		return keys
	}
	for _, key := range keysOf(table) {
		if value, err := strconv.Atoi(string(table[key])); err == nil && wanted.From <= value && value <= wanted.To {
			keys = append(keys, key)
		}
	}
	return keys
}

func poll(from int) any {
	start := state.start
	if breaks("retains") {
		start = max(start, len(state.records)-retains/10)
	}
	if from < start && !breaks("reportsExpiry") {
		return "expired"
	}
	from = min(max(from, start), len(state.records))
	page := slices.Clone(state.records[from:min(from+100, len(state.records))])
	if early != nil && from+len(page) == early.Offset {
		page = append(page, *early)
	}
	if len(page) > 2 && breaksSometimes("poll") {
		return slices.Delete(page, 1, 2)
	}
	return page
}

// A broken hook loses the data. Those without a case have nothing to do here.
func performHook(request Request) (any, error) {
	if breaks(request.Name) {
		if _, err := change(state.deletions()...); err != nil {
			return nil, err
		}
		return replicate(&Command{Do: "trim", Input: encode(len(state.records))})
	}
	switch request.Name {
	case "trim":
		return replicate(&Command{Do: "trim", Input: request.Input})
	case "leave", "join":
		return replicate(&Command{Do: request.Name, Key: decode[string](request.Input)})
	case "rebuild":
		isRebuilding = true
		sleep(50 * time.Millisecond)
		isRebuilding = false
	case "transfer", "switchover":
		return nil, handOver(decode[string](request.Input))
	}
	return nil, nil
}

func handOver(successor string) error {
	for attempt := 0; leads && attempt < 20; attempt++ {
		if match[successor] == len(entries)-1 {
			call(successor, "/raft/campaign", Message{Term: term})
		}
		sleep(heartbeat / 2)
	}
	if leads {
		return errUnknown
	}
	return nil
}
