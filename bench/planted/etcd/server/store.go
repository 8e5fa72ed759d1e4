// The replicated state.
package main

import (
	"encoding/json"
	"strings"
)

// A command without an operation changes nothing.
type command struct{ ID, Operation, Key, Value string }

type register struct {
	Value json.Number `json:"value"`
	// The index of the entry that wrote the value.
	Version uint64 `json:"version"`
}

type store map[string]register

func (s store) get(key string) answer {
	if stored, found := s[key]; found {
		return answer{200, stored}
	}
	return answer{404, nil}
}

func (s store) apply(c command, index uint64) answer {
	switch c.Operation {
	case "PUT":
		s[c.Key] = register{json.Number(c.Value), index}
	case "CAS":
		expected, next, _ := strings.Cut(strings.Trim(c.Value, "[]"), ",")
		if string(s[c.Key].Value) != expected {
			return answer{200, false}
		}
		s[c.Key] = register{json.Number(next), index}
	case "DELETE":
		delete(s, c.Key)
	}
	return done
}
