// What the commands of the replicated log do.
package main

import (
	"encoding/json"
	"os"
	"slices"
	"strconv"
	"time"
)

type Command struct {
	Do    string
	Key   string          `json:",omitempty"`
	Input json.RawMessage `json:",omitempty"`
	// The new values of rows, with null for a deletion.
	Rows []Row `json:",omitempty"`
	// A second command with this ID has no effect, and gets the result of the first.
	ID string `json:",omitempty"`
}

type Row struct {
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value"`
}

type Change struct {
	Row
	Version int `json:"version"`
	at      time.Time
}

type LogRecord struct {
	Offset int             `json:"offset"`
	Value  json.RawMessage `json:"value"`
}

type State struct {
	table   map[string]json.RawMessage
	changes []Change
	lists   map[string][]json.RawMessage
	records []LogRecord
	// The offset of the first record that has not been removed.
	start   int
	results map[string]any
	// At most one member is out at a time.
	removed string
}

var (
	null       = json.RawMessage("null")
	state      = newState()
	changed    = make(chan struct{})
	retains, _ = strconv.Atoi(os.Getenv("RETAINS"))
)

func newState() *State {
	return &State{table: map[string]json.RawMessage{}, lists: map[string][]json.RawMessage{}, results: map[string]any{}}
}

func (state *State) apply(command Command, version int) any {
	if result, isRepeat := state.results[command.ID]; isRepeat {
		return result
	}
	result := state.perform(command, version)
	if command.ID != "" {
		state.results[command.ID] = result
	}
	return result
}

func (state *State) perform(command Command, version int) any {
	switch command.Do {
	case "change":
		for _, row := range command.Rows {
			state.set(row, version)
		}
	case "cas":
		isExpected := string(state.table[command.Key]) == string(command.Input)
		if isExpected {
			state.set(command.Rows[0], version)
		}
		return isExpected
	case "push":
		state.lists[command.Key] = append(state.lists[command.Key], command.Input)
	case "append":
		state.records = append(state.records, LogRecord{len(state.records), command.Input})
		if retains > 0 {
			state.start = max(state.start, len(state.records)-retains)
		}
		return len(state.records) - 1
	case "leave":
		if state.removed == "" {
			state.removed = command.Key
		}
		return state.removed == command.Key
	case "join":
		if state.removed == command.Key {
			state.removed = ""
		}
	case "trim":
		offset, _ := strconv.Atoi(string(command.Input))
		state.start = max(state.start, min(offset, len(state.records)))
	}
	return nil
}

func (state *State) set(row Row, version int) {
	if string(row.Value) != "null" {
		state.table[row.Key] = row.Value
	} else if state.table[row.Key] != nil {
		delete(state.table, row.Key)
	} else {
		return
	}
	state.changes = append(state.changes, Change{row, version, time.Now()})
	close(changed)
	changed = make(chan struct{})
}

func (state *State) tableAt(moment time.Time) map[string]json.RawMessage {
	table := map[string]json.RawMessage{}
	for _, change := range state.changes {
		if change.at.Before(moment) {
			table[change.Key] = change.Value
		}
	}
	return table
}

// Commands that delete all rows, in a fixed order.
func (state *State) deletions() (rows []Row) {
	for _, key := range keysOf(state.table) {
		rows = append(rows, Row{key, null})
	}
	return rows
}

func keysOf(table map[string]json.RawMessage) (keys []string) {
	for key := range table {
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}
